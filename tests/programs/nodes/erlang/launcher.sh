#!/bin/sh
# Writes an executable that runs a module on Erlang's virtual machine.
# usage: launcher.sh PROGRAM FOLDER OPTIONS OUTPUT    (PROGRAM: erl or elixir; FOLDER has the compiled modules)
cat >"$4" <<END
#!/bin/sh
exec $1 -pa '$(cd "$2" && pwd)' $3
END
chmod +x "$4"
