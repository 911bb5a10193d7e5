tools_test = executable('tools_test',
  'anomaly_pictures_test.cc',
  'call_file_test.cc', 'causes_test.cc', 'check_test.cc', 'connections_test.cc', 'console_test.cc', 'containers_test.cc',
  'cycle_picture_test.cc', 'decimal_test.cc', 'documents_test.cc', 'drawn_options_test.cc',
  'fault_file_test.cc', 'golden.cc', 'index_test.cc',
  'interpreter_test.cc', 'journal_text_test.cc', 'kinds_test.cc', 'liveness_test.cc', 'messages_test.cc',
  'migrate_test.cc', 'minimize_test.cc', 'node_command_test.cc', 'options_test.cc', 'plot_test.cc',
  'results_test.cc', 'run_record_test.cc', 'same_again_test.cc', 'seed_file_test.cc',
  'store_test.cc', 'story_test.cc', 'sweep_test.cc', 'trials_test.cc', 'variants_test.cc', 'words_test.cc',
  kwargs: tool_code, dependencies: [cli, test_histories, doctest])
test('tools', tools_test, timeout: 300,
  env: {'GYRE_SOURCE': meson.project_source_root(),
    'GYRE_DATA': test_data})
# Writes golden texts and the parts of READMEs that are made from the code; read the difference before committing it.
run_target('texts', command: tools_test,
  env: {'GYRE_UPDATE_GOLDEN': '1', 'GYRE_SOURCE': meson.project_source_root(),
    'GYRE_DATA': test_data})
test('install_packages', find_program('python3'), args: [files('install_packages_test.py'), meson.project_source_root()])
test('pictures', find_program('python3'), args: [files('pictures_test.py'), meson.project_source_root() / 'tests/e2e/golden'])

if nlohmann_json.found()
  places = [gyre, meson.project_source_root(), meson.project_build_root()]
  test('whole_runs', as_user, args: ['python3', files('whole_runs.py'), places], depends: node_targets, timeout: 300)
else
  message('tests/unit/tools: no whole runs: nlohmann_json not found (Debian: nlohmann-json3-dev)')
endif
test('anomalies', as_user, args: ['python3', files('anomalies_test.py'), gyre, meson.project_source_root()])
test('quotes', find_program('python3'), args: [files('quotes_test.py'), meson.project_source_root()])
