# Together, these seeds draw each value of each dimension. The seeds of `languages` need Node.js.
laws_seeds = {
  'long': '9,11,20,22,49,60,70,98,124,146,188,201,270,279,286,326,337,519,549,558,574,641,680,846,897,928,842026',
  'languages': '509',
}
foreach part, part_seeds : laws_seeds
  test('laws_' + part, as_user, args: ['python3', files('laws.py'), '--seeds', part_seeds], env: runs_env, depends: gyre,
    suite: ['runs', part], timeout: 1800, priority: 1)
endforeach
test('laws_coverage', find_program('python3'),
  args: [files('laws.py'), '--check-coverage', '--seeds', laws_seeds['long'] + ',' + laws_seeds['languages']])
foreach part, part_seeds : {'long': '1-16', 'wide': '1-300'}
  test('laws_confinement_' + part, as_user, args: ['python3', files('confinement.py'), '--seeds', part_seeds], env: runs_env,
    depends: gyre, suite: ['runs', part], timeout: 3600)
endforeach
# The first ten seeds have each kind of run once.
foreach part, part_options : {'long': ['--seeds', '1-10', '--steps', '1'], 'wide': ['--seeds', '1-100']}
  test('laws_leaks_' + part, as_user, args: ['python3', files('leaks.py'), part_options], env: runs_env, depends: gyre,
    suite: ['runs', part], timeout: 3600)
endforeach
# One history of each project. Seed 14 ends in a range.
foreach part, part_seeds : {'long': '3,5,12,14', 'wide': '1-100'}
  test('laws_histories_' + part, as_user, args: ['python3', files('histories.py'), '--seeds', part_seeds], env: runs_env,
    depends: gyre, suite: ['runs', part], timeout: 3600)
endforeach
