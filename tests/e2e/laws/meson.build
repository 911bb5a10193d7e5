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
foreach part, part_seeds : {'long': '1-8', 'wide': '1-300'}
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
# The first list draws each kind of run and habit. With the second, it draws each defect too.
habit_seeds = ','.join(['5008,5036,5053,5076,5092,5111,5116,5120,5121,5132,5136,5153,5174,5208,5216,5272,5273,5277',
  '5281,5285,5286,5295,5298,9017,10062'])
defect_seeds = '5011,5058,5082,5097,5145,5152,5163,5187,5211,5212,5214,5220,5223,5237,5245,5246,5297,14016,18259'
twins_seeds = habit_seeds + ',' + defect_seeds
foreach name, how : {'habits': ['long', ['--seeds', habit_seeds]], 'defects': ['long', ['--seeds', defect_seeds, '--only', 'twin']],
    'wide': ['wide', ['--seeds', '1-300', '--shrink']]}
  test('laws_twins_' + name, as_user, args: ['python3', files('twins.py'), how[1]], env: runs_env, depends: gyre,
    suite: ['runs', how[0]], timeout: 3600, priority: 1)
endforeach
# 12047 names a node that shrinking could remove. Faults block the load of a fresh seed of 12055.
test('laws_twins_shrunk', as_user, env: runs_env, depends: gyre, suite: ['runs', 'long'], timeout: 3600,
  args: ['python3', files('twins.py'), '--seeds', '12016,12047,12055,12056', '--only', 'twin', '--shrink', '--strict'])
test('laws_twins_coverage', find_program('python3'), args: [files('twins.py'), '--check-coverage', '--seeds', twins_seeds])
