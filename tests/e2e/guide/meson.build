# One test for each page, so that they run in parallel. A new page gets its test after `meson setup --reconfigure`.
guide_test = files('guide_test.py')
guide_python = find_program('python3')
quick_pages = ['readme', 'checking-histories', '01-echo']
# Other tests of the part `long` cover the features of these pages.
slow_pages = ['12-challenges', 'compose', 'debugging', 'flaky-tests', 'sanitizers', 'skill', 'workers', 'your-own-workload']
foreach page : run_command(guide_python, guide_test, '--list', check: true).stdout().split()
  part = page in slow_pages ? 'slow' : {'testcontainers': 'docker'}.get(page, 'long')
  test('guide_' + page, guide_python, args: [guide_test, '--as-user', 'GuideTest.test_' + page.underscorify()],
    env: {'GYRE': gyre.full_path(), 'GYRE_BUILD': meson.project_build_root()}, depends: gyre,
    suite: page in quick_pages ? 'runs' : ['runs', part],
    timeout: 900)
endforeach
test('guide_excerpts', guide_python, args: [guide_test, 'ExcerptTest'], suite: 'runs')
