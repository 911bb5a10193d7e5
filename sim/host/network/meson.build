host_network_files = files('fragments.cc', 'handshake.cc', 'loopback.cc', 'lost_connection.cc', 'name_server.cc', 'netlink.cc',
  'node_network.cc', 'packet_barrier.cc', 'published_ports.cc', 'reattach.cc', 'renewed_connect.cc', 'routes.cc', 'segment.cc',
  'socket_ends.cc', 'tap.cc', 'udp_relay.cc')
