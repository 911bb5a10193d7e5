events_lib = static_library('events',
  'event_queue.cc', 'findings.cc',
  kwargs: hot_code, dependencies: [history])
events = declare_dependency(link_with: events_lib, dependencies: [history])
