test('site', find_program('python3'), args: files('site_test.py'), suite: 'lint', timeout: 300)
