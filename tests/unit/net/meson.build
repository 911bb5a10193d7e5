net_test = executable('net_test',
  'decisions_test.cc', 'neighbours_test.cc', 'network_test.cc', 'partition_test.cc', 'port_unreachable_test.cc',
  kwargs: cold_code, dependencies: [net, doctest])
test('net', net_test)
