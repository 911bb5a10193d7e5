# One folder for each folder of the code, mirrored; each makes one executable of its unit tests.

# doctest and its main, compiled once for all of them.
doctest = declare_dependency(dependencies: doctest,
  link_with: static_library('doctest_main', 'doctest_main.cc', dependencies: doctest, override_options: ['optimization=0']))

as_user = find_program('as-user')

# As Go calls the processor that nodes and guests are built for.
go_arch = host_arch == 'x86_64' ? 'amd64' : host_arch

test_data = get_option('data') == '' ? '' : meson.project_source_root() / get_option('data')

subdir('base')
subdir('bench')
subdir('checkers')
subdir('clusters')
subdir('compile')
subdir('compose')
subdir('damage')
subdir('flaky')
subdir('fuzz')
subdir('golden')
subdir('guests')
subdir('guide')
subdir('history')
subdir('host')
subdir('images')
subdir('lint')
subdir('linux')
subdir('net')
subdir('nodes')
subdir('runs')
subdir('docker')  # after runs, which defines runs_env
subdir('laws')
subdir('runtimes')
subdir('services')
subdir('sim')
subdir('site')
subdir('skips')
subdir('stored')
subdir('tidy')
subdir('tiers')
subdir('tools')
subdir('view')
subdir('web')
subdir('wire')
subdir('own_workloads/libraries')
subdir('workloads')
