# Five seeds cover each layout once.
foreach part, part_seeds : {'long': '5135-5139', 'wide': '1-500'}
  test('view_' + part, as_user, args: ['python3', files('contract.py'), '--seeds', part_seeds], env: runs_env, depends: gyre,
    suite: ['runs', part], timeout: 3600)
endforeach
