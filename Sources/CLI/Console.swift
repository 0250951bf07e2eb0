// Nearly every command prints, or ends with an exit code.
@_exported import TorcConsole
@_exported import TorcSnapshot
