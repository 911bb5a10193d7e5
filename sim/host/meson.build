# Each architecture has files of its own, for what docs/internals/host.md lists.
host_arch = host_machine.cpu_family() == 'aarch64' ? 'arm64' : host_machine.cpu_family()
subdir('arch' / host_arch)
# With GCC's option, Clang rejects the standard headers, because they mention long double.
no_vector_registers = cpp.get_id() == 'clang' ? '-mno-implicit-float' : '-mgeneral-regs-only'
# It runs in other programs, so it gets nothing that a compiler may add, whatever the build asks for.
host_arch_libraries = [host_arch_libraries, declare_dependency(link_with: static_library('handler_code', 'arch/handler_code.cc',
  include_directories: root, override_options: separate_files,
  cpp_args: cpp.get_supported_arguments('-O2', '-fcf-protection=none', '-fno-exceptions', '-fno-jump-tables', '-fno-lto',
    '-fno-profile-arcs', '-fno-sanitize=all', '-fno-sanitize-coverage=inline-8bit-counters,indirect-calls,pc-table,trace-cmp',
    '-fno-stack-protector', '-mbranch-protection=none', no_vector_registers, '-mno-red-zone', '-Wframe-larger-than=768')))]
subdir('network')
subdir('snapshot')
host_lib = static_library('host', host_arch_files, host_network_files,
  'host.cc', 'manifest.cc', 'process_node.cc', 'process_node_faults.cc', 'process_node_files.cc', 'arch/call_handler.cc',
  'calls/aio.cc', 'calls/call_filter.cc', 'calls/call_table.cc', 'calls/call_text.cc', 'calls/call_trace.cc', 'calls/closing.cc',
  'calls/disk.cc', 'calls/files.cc',
  'calls/futex.cc', 'calls/go_runtime.cc', 'calls/handled_calls.cc',
  'calls/inode_changes.cc', 'calls/listing.cc', 'calls/resource_limits.cc',
  'calls/inotify.cc', 'calls/io.cc', 'calls/lock.cc', 'calls/keepalive.cc', 'calls/memory.cc', 'calls/owners.cc',
  'calls/pid_translation.cc', 'calls/pid_translation_in_memory.cc', 'calls/poll.cc', 'calls/process.cc',
  'calls/processor.cc', 'calls/readiness.cc', 'calls/signal.cc', 'calls/socket.cc', 'calls/sockopt.cc',
  'calls/shared_ports.cc', 'calls/stat.cc', 'calls/streams.cc', 'calls/terminal.cc', 'calls/time.cc', 'calls/timer.cc', 'calls/transfer.cc',
  'clock/step_clock.cc', 'clock/virtual_clock.cc',
  'code/counter_fault.cc', 'code/handler_planting.cc', 'code/image.cc', 'code/jit_code.cc', 'code/jvm_model.cc', 'code/trap_site_files.cc',
  'code/vdso.cc', 'code/vdso_page.cc',
  java_agent_file,
  'compute/bytecode_counter.cc', 'compute/endless_loop.cc', 'compute/loop_counter.cc', 'compute/watchdog.cc',
  'compute/work_counter.cc',
  'pauses/breakpoints.cc', 'pauses/displaced_steps.cc', 'pauses/java_agent.cc', 'pauses/late_threads.cc',
  'pauses/line_draws.cc', 'pauses/line_stops.cc', 'pauses/pause_budget.cc', 'pauses/pause_draws.cc',
  'pauses/pause_audit.cc', 'pauses/pause_hits.cc', 'pauses/pause_watch.cc', 'pauses/python_coverage.cc',
  'pauses/python_lines.cc', 'pauses/runner_start.cc', 'pauses/sharing.cc',
  'disk/blocks.cc', 'disk/change_log.cc', 'disk/disk.cc', 'disk/file_content.cc', 'disk/file_damage.cc', 'disk/power_failure.cc',
  'files/cgroup_files.cc', 'files/file_status.cc', 'files/project_files.cc', 'files/steady_files.cc', 'files/system_files.cc',
  'files/constant_files.cc', 'files/files_in_use.cc', 'files/given_files.cc', 'files/mount_plan.cc', 'files/name_files.cc', 'files/paths.cc', 'files/private_files.cc',
  'files/reserved_room.cc', 'files/runtime_directories.cc', 'files/sealed_files.cc', 'files/socket_tables.cc', 'files/test_reports.cc',
  'source/dwarf_index.cc', 'source/go_lines.cc', 'source/native_code.cc', 'source/python_frames.cc', 'source/python_runtime.cc', 'source/source_finder.cc',
  'source/elf_sections.cc', 'source/goroutine.cc', 'source/line_table.cc', 'source/own_code.cc', 'source/v8_frames.cc',
  'source/debug_file.cc', 'source/sampled_sites.cc', 'source/site_tables.cc', 'source/line_table_bytes.cc',
  'files/foreign_files.cc', 'tracee/start_arguments.cc',
  'source/python_layout.cc', 'start/container_mounts.cc', 'start/interface_files.cc', 'start/mount_owner.cc',
  'start/capabilities.cc', 'start/container_init.cc', 'start/image_files.cc', 'start/image_plan.cc', 'start/machine_files.cc', 'start/mounts.cc',
  'start/exec_error.cc', 'start/real_directory.cc', 'start/sandbox.cc', 'start/setup_report.cc', 'start/shared_volumes.cc', 'start/stub.cc', 'start/user_namespace.cc', container_init_file, sdk_library_file,
  'threads/call_dispatcher.cc', 'threads/computation.cc', 'threads/step_limits.cc', 'threads/stop_waiter.cc',
  'threads/scheduler.cc', 'threads/thread_lives.cc', 'threads/thread_order.cc',
  'threads/standstill.cc', 'threads/yielders.cc',
  'tracee/assertion_file.cc', 'tracee/call.cc', 'tracee/cpu_time.cc', 'tracee/deadlines.cc', 'tracee/descriptor_copies.cc', 'tracee/descriptors.cc',
  'tracee/code_patcher.cc', 'tracee/elf_image.cc', 'tracee/injected_call.cc',
  'tracee/node_addresses.cc', 'tracee/node_state.cc', 'tracee/pending_signals.cc', 'tracee/pipes.cc',
  'tracee/place.cc', 'tracee/process_table.cc', 'tracee/processors.cc', 'tracee/remote.cc',
  'tracee/resource_limits.cc', 'tracee/state_digest.cc', 'tracee/virtual_pids.cc',
  host_snapshot_files,
  'code/python_evaluation.cc', 'debug/stacks.cc', 'debug/standing.cc', 'start/moved_directories.cc', 'tracee/relocation.cc',
  'threads/code_watch.cc', 'threads/slow_start.cc', 'threads/timed_loop.cc', 'source/source_map.cc', 'tracee/machine_properties.cc',
  'machine/clock_reads.cc', 'machine/drawn_machine.cc', 'machine/machine_draws.cc', 'machine/process_delays.cc', 'machine/reuse.cc',
  'process_node_machine.cc', 'pauses/pause_windows.cc', 'pauses/line_stops_brief.cc', 'pauses/unarmed_sites.cc',
  'debug/inspect_node.cc', 'source/heap_search.cc',
  'calls/leak_checker.cc', 'calls/sanitizer_output.cc', 'calls/renames.cc', 'files/project_scan.cc', 'files/split_directory.cc',
  'calls/write_guard.cc', 'files/private_root.cc', 'start/machine_view.cc',
  'files/project_copy.cc', 'files/shown_mounts.cc', 'machine/small_writes.cc', 'files/python_cache.cc', 'tracee/copy_paths.cc', 'tracee/used_pages.cc',
  kwargs: host_code, dependencies: [history, host_arch_libraries, libdw, libzstd, sim_nodes, threads])
host = declare_dependency(link_with: host_lib, dependencies: [history, host_arch_libraries, libdw, libzstd, sim_nodes, threads])
subdir('debug')
