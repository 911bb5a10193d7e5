test('runs_docker', as_user, args: ['python3', files('docker_test.py'), 'Engine', 'Faults'], env: runs_env,
  depends: gyre, suite: 'runs', timeout: 900)
test('docker_clients', as_user, args: ['python3', files('docker_test.py'), 'Clients', 'PostgresWaits'], env: runs_env,
  depends: gyre, suite: ['runs', 'docker-short'], timeout: 1800)
test('docker_compared', find_program('python3'), args: ['-B', files('compare_engines_test.py')], env: runs_env,
  depends: gyre, suite: ['runs', 'docker'], timeout: 1800)
