test('stored', as_user, args: ['python3', files('stored_test.py')], depends: gyre, suite: 'runs', timeout: 300,
  env: {'GYRE': gyre.full_path(), 'GYRE_BUILD': meson.project_build_root()})
test('stored_fields', find_program('python3'), args: files('fields_test.py'))
