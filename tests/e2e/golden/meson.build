test('golden', find_program('python3'), args: ['-B', files('golden_test.py')])
