:; exec bash "$(cd "$(dirname "$0")" && pwd)/build.sh" "$@"
@echo off
rem The arguments go through a variable, because PowerShell would parse them again and lose quotes.
setlocal EnableDelayedExpansion
set "QUORUM_CMD_CALLER=!CMDCMDLINE!"
setlocal DisableDelayedExpansion
set QUORUM_CMD_ARGUMENTS= %*
powershell -ExecutionPolicy ByPass -NoProfile -File "%~dp0build.ps1"
exit /b %ERRORLEVEL%
