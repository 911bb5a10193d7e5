compose_test = executable('compose_test',
  'compose_test.cc', 'container_files_test.cc', 'files_test.cc', 'limits_test.cc', 'network_test.cc', 'project.cc', 'relations_test.cc', 'service_test.cc', 'test_folder_test.cc', 'variables_test.cc', 'yaml_test.cc',
  kwargs: cold_code, dependencies: [compose, doctest])
test('compose', compose_test, timeout: 300)
