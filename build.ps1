#!/usr/bin/env pwsh
# ./build.ps1 VERB, or ./build.ps1 help. The logic is in build/AkkaRaft.Build; this compiles and runs it.

# PowerShell has made an array of a,b. JSON keeps it from expanding * as well.
$words = @($args | ForEach-Object { $_ -join ',' })
$variables = @{
  DOTNET_CLI_TELEMETRY_OPTOUT = '1'
  DOTNET_NOLOGO = '1'
  AKKARAFT_BUILD_ARGUMENTS = ConvertTo-Json -InputObject $words -Compress
}
$program = 'artifacts/build/bin/AkkaRaft.Build/release/AkkaRaft.Build.dll'
$PSNativeCommandUseErrorActionPreference = $false

if (-not (Get-Command dotnet -ErrorAction SilentlyContinue)) {
  [Console]::Error.WriteLine('build.ps1: dotnet is not on the path. Install the .NET 11 SDK.')
  exit 127
}

# A script runs in the caller's process, so it restores the variables and the folder.
$before = @(Get-ChildItem env: | Where-Object { $variables.ContainsKey($_.Name) })
Push-Location -LiteralPath $PSScriptRoot
try {
  foreach ($name in $variables.Keys) { Set-Item "env:$name" $variables[$name] }
  $built = if (Test-Path $program) { (Get-Item $program).LastWriteTime } else { [datetime]::MinValue }
  if (Get-Item build/AkkaRaft.Build/*.cs*, Directory.*.props | Where-Object LastWriteTime -gt $built) {
    dotnet build build/AkkaRaft.Build -c Release --artifacts-path artifacts/build -v quiet '-p:RunAnalyzers=false' |
      ForEach-Object { [Console]::Error.WriteLine($_) }
    if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
    (Get-Item $program).LastWriteTime = Get-Date
  }
  dotnet $program
  exit $LASTEXITCODE
} finally {
  foreach ($name in $variables.Keys) { Remove-Item "env:$name" -ErrorAction SilentlyContinue }
  foreach ($old in $before) { Set-Item "env:$($old.Name)" $old.Value }
  Pop-Location
}
