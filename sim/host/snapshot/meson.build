host_snapshot_files = files('address_space.cc', 'byte_store.cc', 'epoll_set.cc', 'file_tree.cc', 'inotify_watches.cc', 'inside.cc', 'ip_sockets.cc',
  'open_files.cc', 'proc_text.cc', 'process_tree.cc', 'rebind.cc', 'remote_calls.cc', 'saved_node.cc',
  'saved_process.cc', 'saved_thread.cc', 'shared_segments.cc', 'snapshot.cc', 'socket_state.cc',
  'unix_sockets.cc')
