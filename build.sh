#!/usr/bin/env bash
# The one way to do things here: ./build.sh VERB. Thin over dotnet; downloads no tools. build.ps1 has the same verbs.
set -euo pipefail

root="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
cd "$root"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1
artifacts="$root/artifacts"

usage() {
  cat <<'TEXT'
usage: ./build.sh VERB [ARGUMENTS]

  demo [OPTIONS]         start three nodes, kill the leader under load, read everything back; the last line says what was lost
  test [unit|process]    build once, run every test project (or a part of them); the last line is "N passed, N failed"
  bench [OPTIONS]        measure AkkaRaft and its peers side by side, half an hour; the table goes to docs/benchmarks; --help lists the options
  bench --full [OPTIONS] latency over offered load, fail-over and the goals that need no peer, too; an hour
  bench one NAME [OPTIONS]
                         put loads on one of them (akkaraft, etcd, dotnext, dotnext-sync, nats, akka-singleton, akka-ddata), and see what each cost
  bench fail-over NAME [OPTIONS]
                         kill the leader of one of them again and again: how long until the next acknowledged write
  bench floors [OPTIONS] what disk, journal, Akka.Remote, idleness and stock allocations cannot be better than
  bench bar NAME [OPTIONS]
                         measure one of the goals: recovery, snapshot, sizes, tls, tables, idle, groups or allocations
  bench micro [OPTIONS]  the micro-benchmarks of the rules; options go to BenchmarkDotNet, such as --filter '*Quorum*' or --job short
  soak [--hours H | --seeds N]
                         simulate seed after seed that nobody had before, on all cores (default one hour), a third of them with
                         recoveries and a third with upgrades; failures stay as files in artifacts/soak, and the last line counts them
  soak properties [--times N]
                         give each property N times the fresh inputs that it has in a test (default 100; an hour or so)
  soak process [--hours H | --rounds N]
                         repeat the process tests instead; logs of failed rounds stay in artifacts/soak
  soak process --operations N [--seed S]
                         instead of that: kill, pause and overload the nodes of one cluster under N operations of
                         local and remote clients, and check the history
  simulate [OPTIONS]     run simulated clusters: --seed S repeats a failure, --html FILE shows a run; --help lists the options
  mutants [OPTIONS]      break the source, rule by rule, and see which test notices (tests/mutants/README.md); --help lists the options
  pack                   make the NuGet packages in artifacts/packages
  clean                  remove bin, obj and artifacts
  help                   this text
TEXT
}

fail() { echo "build.sh: $*" >&2; exit 2; }

# What a test needs besides the SDK is found, or installed where that is possible; else the tests that need it fail, and this says why.
install() {
  local package="$1" why="$2" without="${3:-those tests will fail}"
  if [ "$(id -u)" -eq 0 ] && command -v apt-get >/dev/null 2>&1; then
    echo "build.sh: installing the Debian package $package, $why" >&2
    if { apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends "$package"; } >&2; then return 0; fi
  fi
  echo "build.sh: $package is not on this machine and could not be installed. It is needed here: $why; $without." >&2
  echo "          Install the package $package, or run the command as root on Debian." >&2
}

# The PostgreSQL tests start a server of their own; only its programs must be there.
need_postgresql() {
  command -v initdb >/dev/null 2>&1 && command -v pg_ctl >/dev/null 2>&1 && return 0
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null && return 0
  install postgresql "whose server the tests of the PostgreSQL journal start"
}

# The page for incidents is tested in a real browser. AKKARAFT_CHROMIUM names another one.
need_browser() {
  local browser
  [ -z "${AKKARAFT_CHROMIUM:-}" ] || return 0
  for browser in chromium chromium-browser google-chrome; do
    if command -v "$browser" >/dev/null 2>&1; then return 0; fi
  done
  install chromium "in which the tests of the page for incidents open it"
}

# promtool tests the alert rules. Its package also starts a server, which nothing here needs.
need_promtool() {
  command -v promtool >/dev/null 2>&1 && return 0
  install prometheus "whose promtool tests the alert rules"
  # If the installation failed, a server of that name is not ours.
  if command -v promtool >/dev/null 2>&1; then stop_service prometheus; fi
}

stop_service() {
  { command -v systemctl && systemctl disable --now "$1" \
    || { command -v service && service "$1" stop; }; } >/dev/null 2>&1 || true
}

# The process tests watch a node's fsync calls, fill up a small tmpfs that they mount, and cut nodes off in network namespaces that they make.
need_process_tools() {
  [ -x /usr/bin/strace ] || install strace "with which a process test watches what a node syncs to its disk"
  { command -v ip && command -v tc; } >/dev/null 2>&1 || install iproute2 "with which process tests make networks of their own and cut nodes off"
  need_deploy_tools
  [ "$(id -u)" -eq 0 ] || echo "build.sh: not root: the process tests that mount a small tmpfs to fill it up, and those that make networks, will fail." >&2
}

# Each file of samples/deploy is validated by a real tool.
need_deploy_tools() {
  local packages=(kubernetes-models@4.5.1 dockerfile-utils@0.16.3 yaml@2.9.1)
  command -v docker-compose >/dev/null 2>&1 || install docker-compose "which validates the compose file"
  command -v systemd-analyze >/dev/null 2>&1 || install systemd "whose systemd-analyze validates the unit file"
  command -v npm >/dev/null 2>&1 || install npm "which installs the validators of the manifest and the Dockerfile"
  [ ! -d "$artifacts/tools/node_modules/kubernetes-models" ] || return 0
  echo "build.sh: installing the npm packages ${packages[*]} into artifacts/tools, to validate samples/deploy" >&2
  npm install --prefix "$artifacts/tools" --ignore-scripts --no-audit --no-fund "${packages[@]}" >&2 \
    || echo "build.sh: they could not be installed; those tests will fail." >&2
}

# ss says what a node has sent. Peers are measured beside us; their packages start servers of their own, which would take ports and CPU.
need_bench_tools() {
  command -v ss >/dev/null 2>&1 || install iproute2 "whose ss says how many bytes a node has sent" "that will be reported as missing"
  need_peer etcd etcd-server etcd
  need_peer nats-server nats-server nats-server
}

need_peer() {
  local program="$1" package="$2" service="$3"
  if command -v "$program" >/dev/null 2>&1 || [ -x "/usr/bin/$program" ] || [ -x "/usr/sbin/$program" ]; then return 0; fi
  install "$package" "the program of a peer that the benchmark measures" "it will be reported as missing"
  stop_service "$service"
}

# The test projects of a part: unit, process, or all.
test_projects() {
  local project
  for project in tests/*/*Tests.csproj samples/*/*Tests.csproj; do
    case "$project" in
      tests/AkkaRaft.Process.Tests/*) if [ "$1" != unit ]; then echo "$project"; fi ;;
      *) if [ "$1" != process ]; then echo "$project"; fi ;;
    esac
  done
}

# The counter of a test report, 0 when there is none.
counter() {
  local value
  value="$(grep -o '<Counters [^>]*' "$1" | head -n 1 | grep -o " $2=\"[0-9]*\"" | grep -o '[0-9][0-9]*' || true)"
  echo "${value:-0}"
}

passed=0
failed=0

# Runs one built test project, and writes what came of it into artifacts/test.
test_project() {
  local report nodes=()
  report="$artifacts/test/$(basename "$1" .csproj).trx"
  rm -f "$report"
  # Hexadecimal milliseconds: nodes that live for seconds do not compile their busy methods a second time, which took a quarter of their CPU.
  case "$1" in *Process.Tests.csproj) nodes=(env DOTNET_TC_CallCountingDelayMs=1000) ;; esac
  ${nodes[@]+"${nodes[@]}"} dotnet test "$1" -c Release --no-build --logger "trx;LogFileName=$report"
}

# Adds what came of a project to passed and failed, given its exit code. One that crashed, or ran nothing, counts as one failure at least.
count_project() {
  local name report status="$2" good=0 bad=0
  name="$(basename "$1" .csproj)"
  report="$artifacts/test/$name.trx"
  if [ -f "$report" ]; then
    good="$(counter "$report" passed)"
    # What was found but neither passed nor was skipped has failed, aborted or timed out.
    bad=$(( $(counter "$report" executed) - good ))
  fi
  if [ $((good + bad)) -eq 0 ] || { [ "$status" -ne 0 ] && [ "$bad" -eq 0 ]; }; then
    echo "build.sh: $name ended with exit code $status and reported $good passed, $bad failed: counted as a failure" >&2
    bad=$((bad + 1))
  fi
  # Which seeds the simulation took, and what really happened in them.
  [ ! -f "$report" ] || grep -o 'hunt: [^<]*' "$report" || true
  passed=$((passed + good))
  failed=$((failed + bad))
}

run_project() {
  local status=0
  echo "== $(basename "$1" .csproj)"
  test_project "$1" || status=$?
  count_project "$1" "$status"
}

# Tests that start processes wait much of the time, for disks and time-outs. The others run beside them.
run_side_by_side() {
  local project job status log="$artifacts/test/processes.log" starting=() others=()
  for project in "$@"; do
    case "$project" in
      *Process.Tests.csproj) starting=("$project" ${starting[@]+"${starting[@]}"}) ;;
      *Hosting.Tests.csproj|*Dashboard.Tests.csproj) starting+=("$project") ;;
      *) others+=("$project") ;;
    esac
  done
  # In a process group of its own, which ends with this script, and where SIGINT is not ignored.
  set -m
  for project in "${starting[@]}"; do
    echo "== $(basename "$project" .csproj), beside the others"
    status=0
    test_project "$project" || status=$?
    echo "$status" >"$artifacts/test/$(basename "$project" .csproj).status"
  done </dev/null >"$log" 2>&1 &
  job=$!
  set +m
  # shellcheck disable=SC2064
  trap "kill -- -$job 2>/dev/null || true" EXIT
  for project in "${others[@]}"; do run_project "$project"; done
  run_one_mutant
  wait "$job" || true
  trap - EXIT
  cat "$log"
  for project in "${starting[@]}"; do
    count_project "$project" "$(cat "$artifacts/test/$(basename "$project" .csproj).status" || echo 1)"
  done
}

# All mutants' patches must apply, and one of them, another one each time, must not survive. Counts as one test.
run_one_mutant() {
  echo "== mutants"
  if dotnet run --project tests/AkkaRaft.Mutants -c Release --no-build -- --rotate --built --budget 90 --jobs 1; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
  fi
}

run_test() {
  local part="${1:-all}" project projects compiler="${UseSharedCompilation:-true}"
  case "$part" in all|unit|process) ;; *) fail "test knows the parts unit and process, not '$part'" ;; esac
  projects="$(test_projects "$part")"
  [ -n "$projects" ] || fail "there are no test projects in the part '$part'"
  [ "$part" = process ] || need_postgresql
  [ "$part" = process ] || need_browser
  [ "$part" = process ] || need_promtool
  [ "$part" = unit ] || need_process_tools
  mkdir -p "$artifacts/test"

  # No process lives long enough to gain by it: without it the simulation's tests took 53 instead of 86 s of CPU.
  export DOTNET_TieredPGO=0
  # Each process starts with 7 % less work.
  export DOTNET_EnableWriteXorExecute=0
  # Threads without work do not look for it first: three idle nodes then take a third of the CPU.
  export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
  # One compiler for all projects, and for those that tests build, takes half of the time.
  export UseSharedCompilation=true
  # See AkkaRaft.Process.Tests.csproj.
  [ "$part" = unit ] || export CompileNodesAhead=true

  if dotnet build AkkaRaft.sln -c Release; then
    if [ "$part" = all ]; then
      run_side_by_side $projects
    else
      for project in $projects; do run_project "$project"; done
      [ "$part" = process ] || run_one_mutant
    fi
  else
    # What does build is tested all the same; what does not counts as a failure.
    for project in $projects; do
      if dotnet build "$project" -c Release --verbosity quiet; then
        run_project "$project"
      else
        echo "build.sh: $project does not build: counted as a failure" >&2
        failed=$((failed + 1))
      fi
    done
    if [ "$failed" -eq 0 ]; then
      echo "build.sh: AkkaRaft.sln does not build: counted as a failure" >&2
      failed=1
    fi
  fi

  # Who wanted no compiler that outlives a build gets it ended.
  [ "$compiler" != false ] || dotnet build-server shutdown --vbcscompiler >/dev/null || true
  echo "$passed passed, $failed failed"
  [ "$failed" -eq 0 ]
}

run_simulation() {
  dotnet build tests/AkkaRaft.Simulator -c Release --verbosity quiet >&2
  dotnet tests/AkkaRaft.Simulator/bin/Release/net10.0/AkkaRaft.Simulator.dll "$@"
}

run_soak() {
  local profiles=(--faults Recoveries Upgrades All)
  case " $* " in *" --faults"[\ =]*|*" --seed"[\ =]*) profiles=() ;; esac
  case "${1:-}" in
    process) shift; run_process_soak "$@" ;;
    properties) shift; run_properties "$@" ;;
    '') run_simulation --failures "$artifacts/soak" "${profiles[@]}" --hours 1 ;;
    *) run_simulation --failures "$artifacts/soak" ${profiles[@]+"${profiles[@]}"} "$@" ;;
  esac
}

# Tests of the category Properties ask PropertyHunt.cs how many inputs they get.
run_properties() {
  local times=100 project status=0
  case "$# ${1:-}" in
    '0 ') ;;
    '2 --times') times="$2" ;;
    *) fail "soak properties knows --times N, not '$*'" ;;
  esac
  case "$times" in ''|*[!0-9]*) fail "soak needs numbers" ;; esac
  for project in tests/AkkaRaft.Tests tests/AkkaRaft.Cluster.Tests; do
    dotnet build "$project" -c Release --verbosity quiet
    AKKARAFT_HUNT="$times" dotnet test "$project" -c Release --no-build --filter Category=Properties || status=$?
  done
  return "$status"
}

run_process_soak() {
  local hours=1 rounds=0 operations=0 seed=0 round=0 lost=0 stop folder
  while [ $# -gt 0 ]; do
    case "$1" in
      --hours) hours="${2:?--hours needs a number}"; rounds=0; shift 2 ;;
      --rounds) rounds="${2:?--rounds needs a number}"; shift 2 ;;
      --operations) operations="${2:?--operations needs a number}"; shift 2 ;;
      --seed) seed="${2:?--seed needs a number}"; shift 2 ;;
      *) fail "soak process knows --hours H, --rounds N, and --operations N with --seed S, not '$1'" ;;
    esac
  done
  case "$hours$rounds$operations$seed" in *[!0-9.]*) fail "soak needs numbers" ;; esac
  local project=tests/AkkaRaft.Process.Tests/AkkaRaft.Process.Tests.csproj
  [ -f "$project" ] || fail "$project is not there"
  dotnet build "$project" -c Release
  if [ "$operations" -gt 0 ]; then run_chaos "$project" "$operations" "$seed"; return; fi
  # More than ./build.sh test has.
  export AKKARAFT_KILL_ROUNDS="${AKKARAFT_KILL_ROUNDS:-10}" AKKARAFT_CHAOS_OPERATIONS="${AKKARAFT_CHAOS_OPERATIONS:-4000}"
  stop=$(( $(date +%s) + $(awk -v h="$hours" 'BEGIN { printf "%d", h * 3600 }') ))

  while if [ "$rounds" -gt 0 ]; then [ "$round" -lt "$rounds" ]; else [ "$(date +%s)" -lt "$stop" ]; fi; do
    round=$((round + 1))
    folder="$artifacts/soak/round-$round"
    rm -rf "$folder"
    mkdir -p "$folder"
    if dotnet test "$project" -c Release --no-build --logger "trx;LogFileName=$folder/report.trx" >"$folder/output.log" 2>&1; then
      echo "round $round: passed"
      rm -rf "$folder"
    else
      lost=$((lost + 1))
      echo "round $round: FAILED, see $folder"
    fi
  done

  echo "$((round - lost)) rounds passed, $lost failed"
  [ "$lost" -eq 0 ] && [ "$round" -gt 0 ]
}

# One long history of a cluster whose processes are killed, frozen and restarted; what is drawn for it comes from the seed.
run_chaos() {
  local project="$1" status=0
  export AKKARAFT_CHAOS_OPERATIONS="$2" AKKARAFT_CHAOS_LOG="$artifacts/soak/chaos.log"
  [ "$3" -eq 0 ] || export AKKARAFT_CHAOS_SEED="$3"
  mkdir -p "$artifacts/soak"
  rm -f "$AKKARAFT_CHAOS_LOG"
  echo "build.sh: how it goes is told in $AKKARAFT_CHAOS_LOG" >&2
  dotnet test "$project" -c Release --no-build --filter 'FullyQualifiedName~ChaosTests' >"$artifacts/soak/chaos-test.log" 2>&1 || status=$?
  if [ "$status" -ne 0 ]; then
    cat "$artifacts/soak/chaos-test.log"
    echo "build.sh: FAILED; history, counterexample and the nodes' logs are in artifacts/process-tests" >&2
  else
    # The verdict and its figures.
    tail -n 6 "$AKKARAFT_CHAOS_LOG"
  fi
  return "$status"
}

run_demo() {
  echo "build.sh: building; the first time takes a minute or two" >&2
  dotnet build samples/ClusterLauncher -c Release --verbosity quiet >&2
  dotnet run --project samples/ClusterLauncher -c Release --no-build -- demo "$@"
}

run_bench() {
  local argument all=(--filter '*') program=(dotnet run --project tests/AkkaRaft.Benchmarks -c Release --)
  # What is measured in processes of its own is compiled ahead of time (AkkaRaft.Benchmarks.csproj).
  [ "${1:-}" = micro ] || export MakeReadyToRun=true
  case "${1:-}" in
    micro) shift ;;
    floors) "${program[@]}" "$@"; return ;;
    one|fail-over|bar) need_bench_tools; "${program[@]}" "$@"; return ;;
    *) need_bench_tools; "${program[@]}" compare "$@"; return ;;
  esac

  # Without one of these BenchmarkDotNet would ask on the terminal which benchmarks to run.
  for argument in "$@"; do
    case "$argument" in -f|-f=*|--filter|--filter=*|--list|--list=*|--help|--version) all=() ;; esac
  done
  "${program[@]}" micro -- --artifacts "$artifacts/bench" ${all[@]+"${all[@]}"} "$@"
}

run_mutants() {
  dotnet build tests/AkkaRaft.Mutants -c Release --verbosity quiet >&2
  dotnet run --project tests/AkkaRaft.Mutants -c Release --no-build -- "$@"
}

run_pack() {
  local project cache package version
  rm -rf "$artifacts/packages"
  # NuGet never looks again at a version that it has installed: its copy of an earlier build would be taken.
  cache="$(dotnet nuget locals global-packages --list | sed 's/^[^:]*: *//')"
  for project in src/*/*.csproj; do
    dotnet pack "$project" -c Release -p:RunAnalyzers=false -o "$artifacts/packages"
    package="$(basename "$project" .csproj | tr '[:upper:]' '[:lower:]')"
    version="$(dotnet msbuild "$project" -getProperty:PackageVersion)"
    rm -rf "${cache:?}/$package/${version:?}"
  done
}

run_clean() {
  rm -rf "$artifacts"
  find src samples tests -type d \( -name bin -o -name obj \) -prune -exec rm -rf {} + 2>/dev/null || true
}

verb="${1:-help}"
[ $# -eq 0 ] || shift
case "$verb" in
  demo) run_demo "$@" ;;
  test) run_test "$@" ;;
  bench) run_bench "$@" ;;
  soak) run_soak "$@" ;;
  simulate) run_simulation "$@" ;;
  mutants) run_mutants "$@" ;;
  pack) run_pack ;;
  clean) run_clean ;;
  help) usage ;;
  *) usage >&2; fail "there is no verb '$verb'" ;;
esac
