#!/bin/sh
# Builds a project without looking for packages, and an executable that runs it. usage: build.sh DOTNET PROJECT OUTPUT FOLDER
set -e
mkdir -p "$4"
folder=$(cd "$4" && pwd)
export DOTNET_CLI_HOME="$folder" DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
cp "$2" "$(dirname "$2")"/*.cs "$folder"  # what the build writes goes beside the project
"$1" build "$folder/$(basename "$2")" --source "$folder" --disable-build-servers --verbosity quiet --output "$folder/out"
printf '#!/bin/sh\nexec "%s" "%s" "$@"\n' "$1" "$folder/out/broadcast.dll" >"$3"
chmod +x "$3"
