# A test for each chapter, so that they run in parallel. A new chapter has one after `meson setup --reconfigure`.
guide_test = files('guide_test.py')
foreach chapter : run_command(find_program('python3'), guide_test, '--list', check: true).stdout().split()
  test('guide_' + chapter, as_user, args: ['python3', guide_test, 'GuideTest.test_' + chapter.underscorify()],
    env: {'GYRE': gyre.full_path(), 'GYRE_BUILD': meson.project_build_root()}, depends: gyre,
    suite: chapter.split('-')[0].to_int() > 3 ? ['runs', 'long'] : 'runs', timeout: 900)
endforeach
