#!/usr/bin/env bash
# build-programs.sh COMMIT: provides the samples Hashmap, Tickets and Ledger of a released commit, with that release's
# library, in artifacts/released/COMMIT, for tests that run nodes of two releases in one cluster. A commit never
# changes, so it is compiled once, into a cache that all checkouts of this user share.
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
commit="${1:?build-programs.sh needs a commit}"
copies="$here/../../artifacts/released"
samples=(Hashmap Tickets Ledger)
# The cache is shared with checkouts that need other samples.
key="$commit-$(IFS=-; echo "${samples[*]}")"
[ ! -f "$copies/$commit/$key" ] || exit 0

cache="${XDG_CACHE_HOME:-${HOME:-}/.cache}/akkaraft/released"
mkdir -p "$cache" 2>/dev/null && [ -w "$cache" ] || cache="$copies/cache"
mkdir -p "$cache" "$copies"
work="$(mktemp -d)"
staged="$(basename "$work")"
trap 'rm -rf "$work" "$cache/$key.$staged" "$copies/$commit.$staged"' EXIT

# publish FROM TO: by a rename, so that neither an interrupted run nor a second one ever sees half a folder.
publish() {
  cp -R "$1" "$2.$staged"
  [ -d "$2" ] || mv "$2.$staged" "$2"
}

if [ ! -d "$cache/$key" ]; then
  echo "build-programs.sh: compiling commit $commit into $cache" >&2
  bash "$here/source.sh" "$commit" "$work/source"
  {
    echo '<Solution>'
    for sample in "${samples[@]}"; do echo "<Project Path=\"samples/$sample/$sample.csproj\" />"; done
    echo '</Solution>'
  } > "$work/source/programs.slnx"
  # The user's packages are only read. Analyzers, XML documentation and nullable warnings change no code.
  packages="$(dotnet nuget locals global-packages --list | sed 's/^[^:]*: *//')"
  [ ! -d "$packages" ] || export NUGET_FALLBACK_PACKAGES="$packages"
  NUGET_PACKAGES="$work/packages" dotnet build "$work/source/programs.slnx" -c Release -v quiet \
    -p:ShouldUnsetParentConfigurationAndPlatform=false -p:RollForward=Major \
    -p:RunAnalyzers=false -p:GenerateDocumentationFile=false -p:Nullable=annotations
  mkdir "$work/programs"
  touch "$work/programs/$key"
  for sample in "${samples[@]}"; do mv "$work/source/samples/$sample/bin/Release/net10.0" "$work/programs/$sample"; done
  publish "$work/programs" "$cache/$key"
fi

# The tests replace assemblies by those that this checkout has compiled ahead, so they get a copy.
[ -f "$copies/$commit/$key" ] || rm -rf "${copies:?}/$commit"
publish "$cache/$key" "$copies/$commit"
