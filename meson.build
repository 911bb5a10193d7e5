project('gyre', 'cpp',
  version: '0.1.0',
  license: 'Apache-2.0',
  meson_version: '>=1.0',
  default_options: ['cpp_std=c++20', 'warning_level=3', 'werror=true', 'optimization=2', 'debug=false',
    # Objects of libraries and programs are compiled alike, so that all can share the precompiled header.
    'b_staticpic=false',
    # Files are compiled together, which makes a first build faster. To work on gyre, use meson setup -Dunity=off.
    'unity=on', 'unity_size=32'])

cpp = meson.get_compiler('cpp')
# GCC 12 sees overlaps in std::string that are not there (its bug 105651).
add_project_arguments(cpp.get_supported_arguments('-Wno-restrict'), language: 'cpp')
if get_option('unity') != 'off'
  # A class of a .cc file may have members of that file's own types, though another file includes it then.
  add_project_arguments(cpp.get_supported_arguments('-Wno-subobject-linkage'), language: 'cpp')
endif
# GCC collects its own garbage later than it would, which makes it faster by a twentieth.
add_project_arguments(cpp.get_supported_arguments('--param=ggc-min-heapsize=1000000'), language: 'cpp')
add_project_arguments('-D_FILE_OFFSET_BITS=64', '-D_GNU_SOURCE', language: 'cpp')
# A subproject gets the optimization of the project around it, and that project's compiler may know other warnings.
optimization = meson.is_subproject() ? '2' : get_option('optimization')
has_debug_info = get_option('debug') and not meson.is_subproject()
if meson.is_subproject()
  add_project_arguments('--optimize=' + optimization, '-g0', '-fPIC', '-w', language: 'cpp')
  # GCC reads precompiled.h itself, where that project adds flags that the compiled one lacks.
  add_project_arguments('-idirafter' + meson.current_source_dir() / 'sim/base', language: 'cpp')
endif

root = include_directories('.')
# For targets whose files use the same names, each for something of its own.
separate_files = ['unity=off']
# For code that runs once for each command or each run. GCC compiles it in little more than half the time.
cold_code = cpp.get_id() == 'gcc' and get_option('optimization') in ['1', '2'] ? ['optimization=g'] : []
# Optimizing instrumented code takes several times as long.
if get_option('b_sanitize') != 'none'
  cold_code = ['optimization=0']
endif

absl = [
  dependency('absl_strings', include_type: 'system'),
  dependency('absl_str_format', include_type: 'system'),
  dependency('absl_status', include_type: 'system'),
  dependency('absl_statusor', include_type: 'system'),
  dependency('absl_flat_hash_map', include_type: 'system'),
  dependency('absl_hash', include_type: 'system'),
  dependency('absl_span', include_type: 'system'),
]
simdjson = dependency('simdjson', include_type: 'system')
sqlite = dependency('sqlite3', include_type: 'system')
xxhash = dependency('libxxhash', include_type: 'system')
libarchive = dependency('libarchive', include_type: 'system')
libcrypto = dependency('libcrypto', include_type: 'system')
libdw = dependency('libdw', include_type: 'system')
libzstd = dependency('libzstd', include_type: 'system')
yaml_cpp = dependency('yaml-cpp', include_type: 'system')
cli11 = dependency('CLI11', include_type: 'system')
# A header alone. Its package has no file for pkg-config, only one for CMake, which need not be installed.
cpp.check_header('doctest/doctest.h', required: not meson.is_subproject())
doctest = declare_dependency()
# Used as headers alone, which its file for pkg-config would turn off.
cpp.check_header('toml++/toml.h', required: true)
threads = dependency('threads')
http_parser = dependency('libllhttp', include_type: 'system', required: false)
if not http_parser.found()
  # Debian 12 has llhttp only as C sources, in node-llhttp. The C++ compiler builds them, also for another architecture.
  llhttp_objects = []
  foreach name : ['api', 'http', 'llhttp']
    llhttp_objects += custom_target(input: '/usr/share/llhttp' / name + '.c', output: 'llhttp_' + name + '.o',
      command: [cpp.cmd_array(), get_option('cpp_args'), '-x', 'c', '-O1', '-fPIC', '-w', '-I/usr/share/include/llhttp',
        '-c', '@INPUT@', '-o', '@OUTPUT@'])
  endforeach
  http_parser = declare_dependency(compile_args: '-isystem/usr/share/include/llhttp',
    link_with: static_library('llhttp', llhttp_objects, link_language: 'cpp'))
endif

# Most of a file's compile time goes into the headers of the standard library and abseil, so they are compiled once for
# all (Meson's own cpp_pch does it for each target). Whatever depends on `base` includes them.
precompiled = declare_dependency()
has_precompiled_headers = get_option('b_sanitize') == 'none' and (cpp.get_id() == 'gcc' or not meson.is_subproject())
header_ending = cpp.get_id() == 'clang' ? '.pch' : '.gch'
header_command = [cpp.cmd_array(), get_option('cpp_args'), '-D_FILE_OFFSET_BITS=64', '-D_GNU_SOURCE',
  '-std=' + get_option('cpp_std'), '-pthread', '-Wpedantic', has_debug_info ? ['-g'] : [], '-x', 'c++-header', '@INPUT@', '-o', '@OUTPUT@']
if has_precompiled_headers
  compiled_header = custom_target('precompiled', input: 'sim/base/precompiled.h', output: 'precompiled.h' + header_ending,
    command: [header_command, '-O' + optimization, '-DNOMINMAX', meson.is_subproject() ? ['-fPIC'] : []])
  precompiled = declare_dependency(sources: compiled_header,
    compile_args: ['-include', 'precompiled.h', '-fpch-preprocess'], dependencies: threads)
endif

# One target a folder; the layers of docs/internals/architecture.md and nothing else (tests/tidy checks the includes).
subdir('sim')
subdir('checkers')
subdir('workloads')
subdir('workloads/sdk')
subdir('tools')
# Here and not in tools/, so that it is build/gyre, as all texts call it.
gyre = executable('gyre', 'tools/cli/main.cc', include_directories: root, dependencies: cli, install: not meson.is_subproject(),
  link_args: '-Wl,-z,now')  # Functions are looked up once, and not again in each process that is forked for a run.
meson.override_find_program('gyre', gyre)
if meson.is_subproject()
  subdir_done()
endif
custom_target('man_page', output: 'gyre.1', command: [gyre, 'help', 'man'], capture: true,
  install: true, install_dir: get_option('mandir') / 'man1')
custom_target('bash_completion', output: 'gyre.bash', command: [gyre, 'completion', 'bash'], capture: true,
  install: true, install_dir: get_option('datadir') / 'bash-completion/completions')
# Adapters of real servers: /usr/local/share/gyre/systems.
install_subdir('workloads/adapters', install_dir: get_option('datadir') / 'gyre/systems', strip_directory: true,
  exclude_directories: '__pycache__')
install_data('tools/install-packages', install_dir: get_option('datadir') / 'gyre/systems')
install_data('tools/containers/make_image.py', install_dir: get_option('datadir') / 'gyre')
meson.add_install_script('tools/packages/install-manual', get_option('datadir'))
subdir('tests')
executable('bench', bench_sources, override_options: separate_files, include_directories: root, dependencies: [run, workloads],
  cpp_args: '-DGYRE_SOURCE="' + meson.project_source_root() + '"')
# A program that the bench runs.
executable('volley', volley_sources)
