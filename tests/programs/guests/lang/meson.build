# Guests in other languages, for those that this machine has.
#
# For the runner:
#   guest_lang           name -> command; names that start with stdin_ want input
#   guest_lang_targets   what must be built before them
# Only Python and shells are on every machine: the others are tests of the suite `languages`.

guest_lang = {}
guest_lang_targets = []
lang_dir = meson.current_source_dir()

# name, interpreter, file
foreach script : [
  ['bash_pipelines', 'bash', 'bash_pipelines.sh'],
  ['erl_processes', 'escript', 'erl_processes.escript'],
  ['node_timers', 'node', 'node_timers.js'],
  ['perl_jobs', 'perl', 'perl_jobs.pl'],
  ['py_asyncio', 'python3', 'py_asyncio.py'],
  ['py_processes', 'python3', 'py_processes.py'],
  ['py_threads', 'python3', 'py_threads.py'],
  ['rb_threads', 'ruby', 'rb_threads.rb'],
  ['sh_jobs', 'sh', 'sh_jobs.sh'],
  ['stdin_py_select', 'python3', 'stdin_py_select.py'],
]
  # Where a version manager puts a shell script in front of it, the system's own is meant.
  interpreter = find_program('/usr/bin' / script[1], script[1], required: false)
  # The tests of a cross build run on another machine, which may lack the interpreter.
  if interpreter.found() and import('fs').exists(meson.get_external_property('sys_root', '') + interpreter.full_path())
    guest_lang += {script[0]: [interpreter.full_path(), lang_dir / script[2]]}
  else
    message('tests/programs/guests: no @0@: @1@ not found@2@'.format(script[0], script[1],
      script[1] == 'escript' ? ' (Debian: erlang-base)' : ''))
  endif
endforeach

go = find_program('go', required: false)
if go.found()
  # In Go's own module mode a file needs no module.
  previous = []
  foreach name : ['go_collector', 'go_sockets', 'go_timers'] + (host_arch == 'x86_64' ? ['go_busy'] : [])
    # One after the other: the first fills the cache with the standard library for the rest.
    previous = custom_target(name,
      input: name + '.go', output: name, build_by_default: true, depends: previous,
      command: ['env', 'CGO_ENABLED=0', 'GOARCH=' + go_arch, go, 'build', '-trimpath', '-o', '@OUTPUT@', '@INPUT@'])
    guest_lang_targets += previous
    guest_lang += {name: [previous.full_path()]}
  endforeach
else
  message('tests/programs/guests: no Go guests: go not found (Debian: golang-go)')
endif

java = find_program('java', required: false)
javac = find_program('javac', required: false)
if java.found() and javac.found()
  foreach name, main : {'java_streams': 'JavaStreams', 'java_threads': 'JavaThreads'}
    guest_lang_targets += custom_target(main,
      input: main + '.java', output: main + '.class', build_by_default: true,
      command: [javac, '-d', '@OUTDIR@', '@INPUT@'])
    guest_lang += {name: [java.full_path(), '-cp', meson.current_build_dir(), main]}
  endforeach
else
  message('tests/programs/guests: no Java guests: java or javac not found (Debian: default-jdk-headless)')
endif

rustc = find_program('rustc', required: false)
if meson.is_cross_build()
  message('tests/programs/guests: no Rust guest: rustc builds for this machine alone')
elif rustc.found()
  rust_threads = custom_target('rust_threads',
    input: 'rust_threads.rs', output: 'rust_threads', build_by_default: true,
    command: [rustc, '-O', '--edition', '2021', '-o', '@OUTPUT@', '@INPUT@'])
  guest_lang_targets += rust_threads
  guest_lang += {'rust_threads': [rust_threads.full_path()]}
else
  message('tests/programs/guests: no Rust guest: rustc not found (Debian: rustc)')
endif
