# README.md describes the directories.

# doctest and its main, compiled once for all of them.
doctest = declare_dependency(dependencies: doctest,
  link_with: static_library('doctest_main', 'doctest_main.cc', dependencies: doctest, override_options: ['optimization=0']))

as_user = find_program('as-user')

# As Go calls the processor that nodes and guests are built for.
go_arch = host_arch == 'x86_64' ? 'amd64' : host_arch

test_data = get_option('data') == '' ? '' : meson.project_source_root() / get_option('data')

subdir('unit/base')
subdir('bench')
subdir('unit/checkers')
subdir('programs/clusters')
subdir('hygiene/compile')
subdir('unit/compose')
subdir('e2e/damage')
subdir('programs/flaky')
subdir('hygiene/fuzz')
subdir('e2e/golden')
subdir('programs/guests')
subdir('e2e/guide')
subdir('unit/history')
subdir('unit/host')
subdir('unit/images')
subdir('hygiene/lint')
subdir('platform/linux')
subdir('unit/net')
subdir('programs/nodes')
subdir('e2e/runs')
subdir('e2e/docker')  # after runs, which defines runs_env
subdir('e2e/laws')
subdir('platform/runtimes')
subdir('unit/services')
subdir('unit/sim')
subdir('hygiene/site')
subdir('hygiene/skips')
subdir('e2e/stored')
subdir('hygiene/tidy')
subdir('hygiene/tiers')
subdir('unit/tools')
subdir('e2e/view')
subdir('e2e/web')
subdir('unit/wire')
subdir('programs/own_workloads/libraries')
subdir('unit/workloads')
