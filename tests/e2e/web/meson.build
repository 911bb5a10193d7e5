web_test = executable('web_test',
  'body_scan_test.cc', 'trace_test.cc', 'store_list_test.cc',
  kwargs: hot_tool_code, dependencies: [web, workloads, doctest])
test('web', web_test, args: '--test-case-exclude=*5 GB*', timeout: 180)
test('web_large', web_test, args: '--test-case=*5 GB*', suite: 'long', timeout: 180)
serve_env = {'GYRE': gyre.full_path(), 'GYRE_BUILD': meson.project_build_root()}
serve_targets = [gyre, node_targets]
test('web_bad_input', find_program('python3'), args: files('bad_input_test.py'), env: serve_env, depends: serve_targets,
  timeout: 300)
# A headless Chromium, where there is one; screenshots are left in the build directory.
test('web_page', find_program('python3'), args: files('page_test.py'), env: serve_env, depends: serve_targets, timeout: 1800,
  suite: 'page', priority: 1)
test('web_anomalies', find_program('python3'), args: files('anomalies_test.py'), env: serve_env, depends: serve_targets, timeout: 1800,
  suite: 'page', priority: 1)
test('web_story', find_program('python3'), args: files('story_test.py'), env: serve_env, depends: serve_targets, timeout: 1800,
  suite: 'page', priority: 1)
test('web_packets', find_program('python3'), args: files('packets_test.py'), env: serve_env, depends: serve_targets, timeout: 1800,
  suite: 'page', priority: 1)
test('web_waterfall', find_program('python3'), args: files('waterfall_test.py'), env: serve_env, depends: serve_targets, timeout: 1800,
  suite: 'page', priority: 1)
test('web_verdicts', find_program('python3'), args: files('verdicts_test.py'), env: serve_env, depends: serve_targets,
  timeout: 600, suite: 'page', priority: 1)
