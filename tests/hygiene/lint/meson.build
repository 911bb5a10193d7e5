test('lint_planted', find_program('python3'), args: ['-B', files('lint_test.py')], suite: 'lint', timeout: 300)
