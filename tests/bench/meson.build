# Here only the sources: they are made in the top meson.build, to be build/bench and build/volley.
bench_sources = files('bare_program.cc', 'bench.cc', 'figures.cc', 'histories.cc', 'kafka_history.cc',
  'measured_run.cc', 'txn_history.cc')
volley_sources = files('volley.cc')

# The table of durability: a slice for CI, and all cells.
foreach suite, cells : {
  'servers-short': ['--count', '3', 'postgresql/safe/power/files', 'postgresql/unsafe/kill/service', 'mariadb/safe/power/service',
    'mariadb/unsafe/kill/service', 'sqlite/*/power/container', 'redis/safe/power/files', 'etcd/safe/power/service'],
  'servers': [],
}
  test(suite == 'servers' ? 'durability' : 'durability_short', as_user,
    args: ['python3', files('durability/score.py'), '--gyre', gyre.full_path(), cells],
    env: {'GYRE_BUILD': meson.project_build_root()}, depends: gyre, suite: ['runs', suite], timeout: 3600)
endforeach
