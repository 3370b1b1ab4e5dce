#!/usr/bin/env bash
# write.sh: builds this application with the released commit and writes what it has stored: payloads.tsv (a name and
# bytes in each line), node.tar.gz (the data folder of a group of one, with a snapshot and entries behind it) and
# store.backup.
set -euo pipefail

commit=4e755a83c4b0a1d68a71956e593e23fb42489d07
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
root="$here/../../.."
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

mkdir "$work/akkaraft" "$work/store"
git -C "$root" archive "$commit" | tar -x -C "$work/akkaraft"
cp "$here"/*.cs "$work/store"
cat > "$work/store/Store.csproj" <<'P'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Akka.Persistence" Version="1.5.75" />
    <ProjectReference Include="../akkaraft/src/AkkaRaft/AkkaRaft.csproj" />
  </ItemGroup>
</Project>
P
dotnet build "$work/store" -c Release -o "$work/bin" --verbosity quiet

dotnet "$work/bin/Store.dll" payloads "$here/payloads.tsv"
rm -f "$here/store.backup"
dotnet "$work/bin/Store.dll" node "$work/node" "$here/store.backup"
tar -C "$work" -czf "$here/node.tar.gz" node
