net_lib = static_library('net',
  'connection_cuts.cc', 'decisions.cc', 'envelope.cc', 'hang_ups.cc', 'link_faults.cc', 'neighbours.cc', 'network.cc', 'packet_transit.cc',
  'partition.cc', 'port_unreachable.cc', 'retransmission.cc', 'transit.cc',
  kwargs: hot_code, dependencies: [events, simdjson])
net = declare_dependency(link_with: net_lib, dependencies: [events])
