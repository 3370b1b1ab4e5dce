#!/usr/bin/env bash
# ./build.sh VERB, or ./build.sh help. The logic is in build/AkkaRaft.Build; this compiles and runs it.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
program=artifacts/build/bin/AkkaRaft.Build/release/AkkaRaft.Build.dll

if ! command -v dotnet >/dev/null; then
  echo "build.sh: dotnet is not on the path. Install the .NET 11 SDK." >&2
  exit 127
fi
if [ ! -f $program ] || [ -n "$(find build/AkkaRaft.Build/*.cs* Directory.*.props -newer $program)" ]; then
  dotnet build build/AkkaRaft.Build -c Release --artifacts-path artifacts/build -v quiet -p:RunAnalyzers=false >&2
  touch $program
fi
exec dotnet $program "$@"
