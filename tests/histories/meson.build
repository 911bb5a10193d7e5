foreach name : ['files', 'kinds']
  test('histories_' + name, find_program('python3'), args: ['-B', files(name + '_test.py'), gyre], timeout: 120)
endforeach
