# The parts of the host that stand alone. The host as a whole is tested by the guests and by runs.
host_arch_tests = {
  'arm64': files('arm64/atomic_sequence_test.cc', 'arm64/instructions_test.cc'),
  'x86_64': files('x86_64/call_handler_test.cc', 'x86_64/counter_detour_test.cc', 'x86_64/instructions_test.cc'),
}
host_parts_test = executable('host_parts_test', host_arch_tests[host_arch],
  'call_filter_test.cc', 'capabilities_test.cc', 'file_clock_test.cc', 'futex_key_test.cc',
  'life_test.cc', 'node_addresses_test.cc', 'node_state_test.cc', 'output_test.cc', 'packet_barrier_test.cc', 'processors_test.cc',
  'real_directory_test.cc',
  'sandbox_test.cc', 'tap_test.cc', 'vdso_test.cc',
  kwargs: cold_code, dependencies: [host, words, doctest, threads])
# Alone, since it makes directories in /var/lib that any node would be shown; and first, so that nobody waits for that.
test('host_parts', host_parts_test, env: {'GUESTS': guest_dir}, depends: guest_targets, suite: 'guests', timeout: 120,
  is_parallel: false, priority: 100)

# What a power failure leaves of files.
disk_test = executable('disk_test', 'disk_test.cc', 'block_model.cc', 'file_model.cc',
  kwargs: hot_test_code, dependencies: [host, words, doctest, threads])
test('disk', disk_test, env: {'GUESTS': guest_dir}, depends: guest_targets, timeout: 300)
test('disk_histories', disk_test, env: {'GUESTS': guest_dir, 'DISK_HISTORIES': '50000'}, depends: guest_targets,
  suite: 'wide', timeout: 3600)

# Every guest, run twice; and those of other languages, where they are installed. All runs are exact but for these.
guest_runner = executable('guest_runner', 'guest_runner.cc', kwargs: cold_code, dependencies: [host, words])
seed_instruction = host_arch == 'arm64' ? 'RNDRRS' : 'rdseed'
guest_leaks = {
  'jit_dual': 'unseen-code memfd:code ' + seed_instruction,
  'jit_writable': 'unseen-code ' + seed_instruction,
  'proc_telling': 'revealing-file /proc/buddyinfo',
  'spin_memory_mixes': 'counting-loop',
}
# Each of these guests takes several seconds of CPU time, so its tests run one part later than those of the others.
busy_guests = ['cpu_time', 'fallocate_long', 'fallocate_room', 'handled_calls', 'handled_loops', 'rlimit_cpu', 'setitimer_spin',
  'spin_memory_counts', 'spin_memory_others', 'spin_memory_peer', 'spin_memory_wakes', 'stdin_spin', 'thread_many']
foreach i : range(guest_names.length())
  leak = guest_names[i] in guest_leaks ? ['-l', guest_leaks[guest_names[i]]] : []
  if guest_names[i] == 'jit_timestamp'
    leak = ['-t']
  elif guest_names[i].startswith('handled_')
    leak = ['-s']
  endif
  test(guest_names[i], guest_runner, args: leak + [guest_targets[i]] + (guest_names[i] == 'tcp_reuseport' ? ['spread'] : []),
    suite: guest_names[i] in busy_guests ? ['guests', 'long'] : 'guests', timeout: 120)
endforeach
foreach name, command : guest_lang
  test(name, guest_runner, args: command, depends: guest_lang_targets, suite: name.contains('py_') or name.contains('sh_') ? 'guests' : ['guests', 'languages'],
    timeout: 240)
endforeach
# Once more as an ordinary user, with a restored copy after each step. Only x86-64 has snapshots.
if host_arch == 'x86_64'
  foreach i : range(guest_names.length())
    if guest_names[i] not in guest_leaks and guest_names[i] not in ['fallocate_long', 'jit_timestamp']
      test('copied_' + guest_names[i], as_user, args: [guest_runner, '-p', guest_targets[i]],
        env: {'GYRE_BUILD': meson.project_build_root()}, suite: ['guests', guest_names[i] in busy_guests ? 'wide' : 'long'],
        timeout: 120)
    endif
  endforeach
  foreach name, command : guest_lang
    test('copied_' + name, as_user, args: [guest_runner, '-p', command], depends: guest_lang_targets,
      env: {'GYRE_BUILD': meson.project_build_root()}, suite: ['guests', 'wide'], timeout: 600)
  endforeach
endif
# Those whose threads or processes meet, once more in an order drawn from the seed. What they check holds in every order.
foreach i : range(guest_names.length())
  if guest_names[i] in ['barrier', 'closed_meanwhile', 'cond_broadcast', 'cond_timed', 'epoll_shared', 'exclusives', 'exec_thread', 'exit_group_threads',
      'fifo_open', 'flags_saved', 'fork_wait', 'futex_pi', 'futex_requeue', 'killed_outright', 'mutex_contended', 'mutex_robust',
      'mutex_robust_killed', 'popen_large', 'rwlock_timed', 'sem_timed', 'sigio', 'signal_target', 'stdin_thread', 'thread_cancel', 'thread_cleartid',
      'thread_many', 'vfork_exec', 'wait_stopped']
    test('random_' + guest_names[i], guest_runner, args: ['-r', guest_targets[i]],
      suite: guest_names[i] in busy_guests ? ['guests', 'long'] : 'guests', timeout: 120)
  endif
endforeach
# Those that use descriptors, once more where gyre cannot take them by pidfd_getfd.
foreach i : range(guest_names.length())
  if guest_names[i] in ['closed_meanwhile', 'datagram_whole', 'epoll_edge', 'epoll_pwait2', 'epoll_shared', 'eventfd', 'fcntl_lock',
      'fifo_open', 'flock', 'handled_calls', 'handled_files', 'handled_loops', 'inotify', 'msg_more', 'net_outside', 'pipe_broken', 'pipe_fill', 'pipe_nonblock', 'pipe_two_writers',
      'poll', 'poll_events', 'ppoll', 'pselect6', 'returns_at_once', 'select_remaining', 'sigio', 'signalfd', 'signalfd_edge', 'socket_names', 'socket_options',
      'socketpair_message', 'socketpair_send_timeout', 'spin_poll_peer', 'splice', 'stat_fields', 'stdin_dup',
      'stdin_epoll_edge', 'stdin_fionread', 'stdin_nonblock', 'stdin_select', 'stdin_thread', 'stdout_dup',
      'tcp_accept', 'tcp_port', 'tcp_reuseport', 'timerfd_epoll', 'timerfd_periodic', 'timerfd_shared', 'transfer_beside', 'transfer_partial',
      'transfer_whole', 'udp_recvfrom', 'unix_accept']
    test('no_getfd_' + guest_names[i], guest_runner, args: ['-g', guest_targets[i]],
      suite: guest_names[i] in busy_guests ? ['guests', 'long'] : 'guests', timeout: 120)
  endif
endforeach
foreach name, command : guest_lang
  if name in ['java_threads', 'node_timers', 'py_asyncio', 'rb_threads']
    test('no_getfd_' + name, guest_runner, args: ['-g'] + command, depends: guest_lang_targets, suite: ['guests', 'languages'],
      timeout: 240)
  endif
endforeach
# Those that see ids of processes and threads, or files of their own, once more where no namespace gives them.
foreach i : range(guest_names.length())
  if guest_names[i] in ['clone3', 'clone_parent', 'clone_signal', 'death_signal', 'death_signal_thread', 'exec_thread', 'fork_wait', 'futex_pi', 'ids', 'ids_owners',
      'ids_sockets', 'jit_file', 'mutex_prio_inherit', 'mutex_robust', 'orphan', 'pidfd', 'popen_large',
      'posix_spawn', 'proc_listing', 'proc_names', 'proc_paths', 'proc_self_stat', 'proc_self_status',
      'process_group', 'sigchld', 'sigio', 'signal_group', 'signal_main_left', 'signal_target', 'signalfd', 'sigtimedwait', 'stdin_child', 'thread_cancel',
      'thread_cleartid', 'timer_thread', 'vfork_exec', 'wait_order', 'wait_stopped', 'waitid']
    test('contained_' + guest_names[i], guest_runner, args: ['-c', guest_targets[i]], suite: 'guests', timeout: 120)
  endif
endforeach
