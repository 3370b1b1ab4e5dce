#!/usr/bin/env bash
# build-samples.sh COMMIT FOLDER VERSION: builds the samples of a released commit in FOLDER/samples, against that
# version of the packages, which must be in one of NuGet's sources.
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
commit="${1:?build-samples.sh needs a commit}"
target="${2:?build-samples.sh needs a folder}"
version="${3:?build-samples.sh needs the version of the packages}"

bash "$here/source.sh" "$commit" "$target"
cd "$target"
# The tool is no library that a program can refer to: samples that use its code keep their release's copy.
find src -mindepth 1 -maxdepth 1 -type d ! -name AkkaRaft.Tool -exec rm -r {} +
# That copy, unlike the samples, calls methods that are gone. It takes their upgrade steps.
sed -i -e 's/\.WithMaxPayloadSize(\(.*\))$/with { MaxPayloadSize = \1,/' \
  -e 's/\.WithRequestTimeout(options.Timeout)/RequestTimeout = options.Timeout }/' src/AkkaRaft.Tool/ClientSession.cs
sed -i 's/WithAutoJoin(false)/With("auto-join = off")/' src/AkkaRaft.Tool/Offline/RestoreCommand.cs
sed -i 's/WithTableStore(/With("table-store = " +/; s/machine == OfPersistence ? .*Memory/(&)/' \
  src/AkkaRaft.Tool/Backups/ArchiveCommands.cs
sed -i 's/RetryMigration(timeout, CancellationToken.None)/Release(RaftHoldKind.Build, timeout)/' \
  src/AkkaRaft.Tool/Actions/MigrationCommand.cs
# The samples import the analyzers from their source. Here they come with the package.
mkdir src/AkkaRaft.Analyzers
echo '<Project />' > src/AkkaRaft.Analyzers/FromSource.props
# An application that upgrades takes the framework and the dependencies that the new packages ask for.
sed -i 's/net10\.0/net11.0/' Directory.Build.props
cp "$here/../../Directory.Packages.props" .

# One run of MSBuild for many projects saves most of the time.
{ echo '<Solution>'; find samples src -name '*.csproj' | sed 's|.*|<Project Path="&" />|'; echo '</Solution>'; } \
  > samples.slnx
dotnet build samples.slnx -c Release -v quiet -p:RollForward=Major -p:RunAnalyzers=false \
  -p:CustomAfterDirectoryBuildTargets="$here/packages.targets" -p:AkkaRaftVersion="$version"
