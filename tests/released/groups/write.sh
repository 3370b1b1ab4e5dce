#!/usr/bin/env bash
# write.sh SOURCE FOLDER: builds this program against a release, which ../source.sh has unpacked into SOURCE. For a
# journal group and a coordination group, it writes the data folder, a backup, and what that release reads from each.
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source="$(realpath "${1:?write.sh needs the source of a release}")"
target="$(realpath -m "${2:?write.sh needs a folder}")"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

cp "$here"/*.cs "$work"
cat > "$work/Groups.csproj" <<P
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
  </PropertyGroup>
  <ItemGroup>
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <Using Include="Akka.Actor;Akka.Persistence;Akka.Persistence.Query" />
    <ProjectReference Include="$source/src/AkkaRaft.Coordination/AkkaRaft.Coordination.csproj" />
    <ProjectReference Include="$source/src/AkkaRaft.Persistence/AkkaRaft.Persistence.csproj" />
  </ItemGroup>
</Project>
P
dotnet build "$work" -c Release -v quiet

mkdir -p "$target"
for group in persistence coordination; do
  rm -f "$target/$group.backup"
  dotnet "$work/bin/Release/net11.0/Groups.dll" $group "$work/$group" "$target"
  tar -C "$work/$group" -czf "$target/$group.tar.gz" .
done
