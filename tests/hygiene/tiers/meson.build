test('tiers', find_program('python3'), args: ['-B', files('tiers_test.py')])
