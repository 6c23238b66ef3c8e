@echo off
rem The npm scripts begin with exec, so that a POSIX shell hands its process, and with it the signals of npm, to Node.
rem cmd.exe has no such command and finds this file. The failing goto leaves the batch file before the command runs,
rem so that Ctrl-C does not ask whether to terminate the batch job.
goto #_undefined_# 2>NUL || %*
