test('runtimes', as_user, args: ['python3', '-B', files('runtimes_test.py')], env: runs_env, depends: gyre,
  suite: ['runs', 'runtimes-short'], timeout: 3600)
