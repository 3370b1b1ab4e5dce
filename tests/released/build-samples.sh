#!/usr/bin/env bash
# build-samples.sh CONFIGURATION FOLDER COMMIT...: packs the libraries, which must be built, into FOLDER/packages, and
# builds the samples of each released commit against those packages, in FOLDER/COMMIT/samples.
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
root="$(cd "$here/../.." && pwd)"
configuration="${1:?build-samples.sh needs a configuration, such as Release}"
mkdir -p "${2:?build-samples.sh needs a folder}"
cd "$2"
shift 2
# No package cache has this version, so none can supply an earlier build.
version=999.0.0
cache="$(dotnet nuget locals global-packages --list | sed 's/^[^:]*: *//')"

# One run of MSBuild for many projects saves most of the time.
solution() { echo '<Solution>'; printf '<Project Path="%s" />\n' "$@"; echo '</Solution>'; }

libraries=()
for project in "$root"/src/*/*.csproj; do grep -q PackAsTool "$project" || libraries+=("$project"); done
solution "${libraries[@]}" > libraries.slnx
dotnet pack libraries.slnx -c "$configuration" --no-build -v quiet -p:PackageVersion=$version \
  -p:PackageOutputPath="$PWD/packages"

for commit in "$@"; do
  bash "$here/source.sh" "$commit" "$commit"
  # The tool is no library that a program can refer to: samples that use its code keep their release's copy.
  find "$commit/src" -mindepth 1 -maxdepth 1 -type d ! -name AkkaRaft.Tool -exec rm -r {} +
  # Since 0.3 the samples import the analyzers from their source. Here they come with the package.
  mkdir "$commit/src/AkkaRaft.Analyzers"
  echo '<Project />' > "$commit/src/AkkaRaft.Analyzers/FromSource.props"
  # An application that upgrades takes the dependencies that the new packages ask for.
  cp "$root/Directory.Packages.props" "$commit/"
  (
    cd "$commit"
    # shellcheck disable=SC2046
    solution $(find samples src -name '*.csproj') > samples.slnx
    # Only the new packages are unpacked here; all others are read from this machine's cache.
    dotnet build samples.slnx -c Release -v quiet -p:RollForward=Major -p:RunAnalyzers=false \
      -p:CustomAfterDirectoryBuildTargets="$here/packages.targets" -p:AkkaRaftVersion=$version \
      -p:RestoreAdditionalProjectSources="$PWD/../packages" \
      -p:RestorePackagesPath="$PWD/../cache" -p:RestoreAdditionalProjectFallbackFolders="$cache"
  )
done
