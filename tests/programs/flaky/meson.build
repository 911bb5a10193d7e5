test('flaky', as_user, args: ['python3', files('table.py'), '--native', '0'], env: {'GYRE': gyre.full_path()}, depends: gyre,
  suite: ['runs', 'wide'], timeout: 2 * 3600)
