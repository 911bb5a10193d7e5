services_lib = static_library('services',
  'service.cc', 'services.cc',
  kwargs: hot_code, dependencies: [history])
services = declare_dependency(link_with: services_lib, dependencies: [history])
