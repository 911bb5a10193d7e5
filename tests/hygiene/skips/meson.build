test('skips', find_program('python3'), args: files('count_test.py'))
