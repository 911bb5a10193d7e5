project('gyre', 'cpp',
  version: '0.1.0',
  license: 'Apache-2.0',
  meson_version: '>=1.0',
  default_options: ['warning_level=3', 'optimization=2', 'debug=false',
    # Objects of libraries and programs are compiled alike, so that all can share the precompiled header.
    'b_staticpic=false',
    # Files are compiled together, which makes a first build several times faster.
    'unity=on', 'unity_size=32'])

cpp = meson.get_compiler('cpp')
if not cpp.compiles('#include <version>\nstatic_assert(_GLIBCXX_RELEASE >= 16);', args: '-std=c++23', name: 'GCC 16')
  error('gyre needs GCC 16 or later. Put it first in PATH or name it in CXX, and delete the build directory.')
endif
# The option cpp_std of Meson 1.0 lacks C++23. Debian's Abseil includes <ciso646>, which has a #warning.
standard = ['-std=c++23', '-Wno-cpp']
add_project_arguments(standard, language: 'cpp')
if cpp.get_id() == 'gcc'
  # Unlike Clang, GCC also warns of members that a designated initializer omits.
  add_project_arguments('-Wno-missing-field-initializers', language: 'cpp')
endif
if get_option('unity') != 'off'
  # A class of a .cc file may have members of that file's own types, though another file includes it then.
  add_project_arguments(cpp.get_supported_arguments('-Wno-subobject-linkage'), language: 'cpp')
endif
# GCC collects its own garbage later than it would, which makes it faster by a twentieth.
add_project_arguments(cpp.get_supported_arguments('--param=ggc-min-heapsize=1000000'), language: 'cpp')
add_project_arguments('-D_FILE_OFFSET_BITS=64', '-D_GNU_SOURCE', language: 'cpp')
if meson.version().version_compare('>=1.3')
  # Meson turns on the bounds checks of libstdc++, which slow down hot code and do not match the precompiled headers.
  add_project_arguments('-U_GLIBCXX_ASSERTIONS', language: 'cpp')
endif
# Unity files include their sources by absolute paths, which would make each checkout's objects different.
add_project_arguments('-fmacro-prefix-map=' + meson.project_build_root() + '/=', language: 'cpp')
# A subproject gets the optimization of the project around it, and that project's compiler may know other warnings.
if meson.is_subproject()
  add_project_arguments('--optimize=2', '-g0', '-fPIC', '-w', language: 'cpp')
else
  meson.add_postconf_script('tools/compile/configure-ccache')
endif

root = include_directories('.')
# For targets whose files use the same names, each for something of its own.
separate_files = ['unity=off']

absl = [
  dependency('absl_strings', include_type: 'system'),
  dependency('absl_str_format', include_type: 'system'),
  dependency('absl_status', include_type: 'system'),
  dependency('absl_statusor', include_type: 'system'),
  dependency('absl_flat_hash_map', include_type: 'system'),
  dependency('absl_hash', include_type: 'system'),
  dependency('absl_span', include_type: 'system'),
]
# The precompiled headers lack the libraries' include directories, so they work only with the system's own Abseil.
has_system_absl = absl[0].get_variable(pkgconfig: 'includedir', default_value: '').endswith('/usr/include')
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
# Clang 22 calls the __COUNTER__ in its macros an extension.
doctest = declare_dependency(compile_args: cpp.get_id() == 'clang' ? '-Wno-c2y-extensions' : [])
# Used as headers alone, which its file for pkg-config would turn off.
cpp.check_header('toml++/toml.h', required: true)
# Headers alone, with no file for pkg-config. The checked functions throw, which hot code cannot.
cpp.check_header('utf8cpp/utf8/unchecked.h', required: true)
threads = dependency('threads')
if not cpp.links('int main() {}', args: '-static', name: 'a static program')
  error('The init program of containers needs the static libraries of libc and libstdc++.')
endif
http_parser = dependency('libllhttp', 'llhttp', include_type: 'system',
  required: not import('fs').exists('/usr/share/llhttp/api.c'))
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

# Each target takes one of these sets of keyword arguments. docs/internals/building.md gives the reasons.
#   hot_code       runs for every event
#   host_code      the same, in sim/host
#   hot_tool_code  the same, above tools/run
#   hot_test_code  unit tests that compute a lot
#   cold_code      runs once for each command or each run; also the other unit tests
#   tool_code      the same, in tools/run and above it
#   guest_code     the programs of tests/programs/guests; threaded_guest_code for those with <thread>
optimization = get_option('optimization')
cold_optimization = optimization
if get_option('quick_build') and optimization in ['1', '2']
  cold_optimization = cpp.get_id() == 'gcc' ? 'g' : '0'  # the level that each compiler is fastest at
endif
header_flags = [get_option('cpp_args'), '-D_FILE_OFFSET_BITS=64', '-D_GNU_SOURCE', '-DNOMINMAX', '-pthread', '-Wpedantic',
  standard, '-I@SOURCE_ROOT@', get_option('debug') ? ['-g'] : [],
  get_option('b_sanitize') == 'none' ? [] : ['-fsanitize=' + get_option('b_sanitize')]]
# These flags save a fifth of the compile time. With them, Clang optimizes loops about as much as GCC does at -O2.
lean = ['-fno-exceptions', cpp.get_id() == 'clang' ? ['-fno-unroll-loops', '-fno-vectorize', '-fno-slp-vectorize'] : []]
foreach name, how : {
  'hot': ['sim/base/precompiled.h', optimization, lean],
  'host': ['sim/host/precompiled.h', optimization, lean],
  'hot_tool': ['tools/run/precompiled.h', optimization, []],
  'hot_test': ['sim/base/precompiled.h', optimization, []],
  'cold': ['sim/base/precompiled.h', cold_optimization, []],
  'tool': ['tools/run/precompiled.h', cold_optimization, []],
  'guest': ['tests/programs/guests/guests.h', '0', []],
  'threaded_guest': ['tests/programs/guests/threaded_guests.h', '0', []],
}
  arguments = {'include_directories': root, 'override_options': ['optimization=' + how[1]], 'cpp_args': how[2]}
  if get_option('precompiled_headers') and has_system_absl and not meson.is_subproject()
    header = custom_target(input: how[0], output: name + (cpp.get_id() == 'clang' ? '.h.pch' : '.h.gch'),
      build_always_stale: true, build_by_default: false,
      command: [files('tools/compile/precompile-header'), '@INPUT@', '@OUTPUT@', cpp.cmd_array(), header_flags,
        '-O' + how[1], how[2]])
    arguments += {'sources': header, 'cpp_args': [how[2], '-pthread', '-DNOMINMAX', '-include', name + '.h', '-fpch-preprocess']}
  endif
  set_variable(name + '_code', arguments)
endforeach

# One target a folder; the layers of docs/internals/architecture.md and nothing else (tests/hygiene/tidy checks the includes).
subdir('sim')
subdir('checkers')
subdir('workloads')
subdir('workloads/sdk')
subdir('tools')
sanitizer_options = get_option('b_sanitize') == 'none' ? [] : files('tests/hygiene/sanitize/options.cc')
# Here and not in tools/, so that it is build/gyre, as all texts call it.
# The linker keeps the first copy of each template instance, so the optimized libraries come first.
gyre = executable('gyre', 'tools/cli/main.cc', sanitizer_options, kwargs: hot_code, dependencies: cli,
  install: not meson.is_subproject(),
  link_whole: [base_lib, history_lib, events_lib, net_lib, nodes_lib, faults_lib, clients_lib, loop_lib, host_lib, services_lib,
    checkers_lib, workloads_lib, secrets_lib, wire_lib, trace_lib, cause_lib, web_lib],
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
meson.add_install_script('tools/release/install-manual', get_option('datadir'))
meson.add_postconf_script('tools/compile/configure-default-targets', 'gyre', 'gyre.1', 'gyre.bash')
subdir('tests')
executable('bench', bench_sources, override_options: separate_files, include_directories: root, dependencies: [run, workloads],
  build_by_default: false,
  cpp_args: '-DGYRE_SOURCE="' + meson.project_source_root() + '"')
# A program that the bench runs.
executable('volley', volley_sources, build_by_default: false)
