@echo off
rem build.cmd VERB, or build.cmd help. The logic is in build\AkkaRaft.Build; this compiles and runs it.
rem It does not call build.ps1, which the default execution policy of Windows forbids.
setlocal
cd /d "%~dp0"
set DOTNET_CLI_TELEMETRY_OPTOUT=1
set DOTNET_NOLOGO=1

call dotnet --list-sdks >nul 2>&1
if %errorlevel% neq 0 goto missing

rem A batch file cannot compare the times of files, so MSBuild decides whether to compile.
call dotnet build build/AkkaRaft.Build -c Release --artifacts-path artifacts/build -v quiet -p:RunAnalyzers=false 1>&2
if %errorlevel% neq 0 exit /b %errorlevel%
dotnet artifacts/build/bin/AkkaRaft.Build/release/AkkaRaft.Build.dll %*
exit /b %errorlevel%

:missing
echo build.cmd: dotnet is not on the path. Install the .NET 11 SDK. 1>&2
exit /b 127
