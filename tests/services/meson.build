services_test = executable('services_test',
  'services_test.cc',
  dependencies: [services, quick_doctest])
test('services', services_test)
