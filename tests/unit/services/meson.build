services_test = executable('services_test',
  'services_test.cc',
  kwargs: cold_code, dependencies: [services, doctest])
test('services', services_test)
