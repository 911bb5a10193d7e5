clients_lib = static_library('clients',
  'client.cc', 'client_threads.cc', 'generator.cc', 'recovery.cc', 'recovery_watch.cc', 'script.cc', 'service_watch.cc',
  kwargs: hot_code, dependencies: [faults])
clients = declare_dependency(link_with: clients_lib, dependencies: [faults])
