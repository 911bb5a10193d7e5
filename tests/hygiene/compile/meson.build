test('compile_cache', find_program('python3'), args: ['-B', files('cache_test.py')], suite: 'long', timeout: 300)
