# One folder for each folder of the code, mirrored; each makes one executable of its unit tests.

# doctest and its main, compiled once for all of them.
doctest = declare_dependency(dependencies: doctest,
  link_with: static_library('doctest_main', 'doctest_main.cc', dependencies: doctest))

# For unit tests that take longer to compile than to run: without optimization that is half the time. GCC passes over
# the top folder's precompiled header, which is optimized, and finds this one.
quick_doctest = doctest
if has_precompiled_headers and cpp.get_id() == 'gcc'
  quick_doctest = declare_dependency(dependencies: doctest, include_directories: '.', compile_args: ['-O0', '-Wno-invalid-pch'],
    sources: custom_target('unoptimized_header', input: '../sim/base/precompiled.h', output: 'precompiled.h.gch',
      command: [header_command, '-O0', '-DNOMINMAX']))
elif get_option('b_sanitize') != 'none'
  quick_doctest = declare_dependency(dependencies: doctest, compile_args: '-O0')
endif

as_user = find_program('as-user')

# As Go calls the processor that nodes and guests are built for.
go_arch = host_arch == 'x86_64' ? 'amd64' : host_arch

subdir('base')
subdir('bench')
subdir('checkers')
subdir('clusters')
subdir('compose')
subdir('damage')
subdir('flaky')
subdir('fuzz')
subdir('golden')
subdir('guests')
subdir('guide')
subdir('histories')
subdir('history')
subdir('host')
subdir('images')
subdir('linux')
subdir('net')
subdir('nodes')
subdir('runs')
subdir('docker')  # after runs, which defines runs_env
subdir('services')
subdir('sim')
subdir('skips')
subdir('stored')
subdir('tidy')
subdir('tools')
subdir('web')
subdir('wire')
subdir('workload_libraries')
subdir('workloads')
