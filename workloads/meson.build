workloads_lib = static_library('workloads',
  'bank.cc', 'broadcast.cc', 'commands.cc', 'counter.cc', 'echo.cc', 'final_reads.cc', 'g_set.cc', 'judges.cc',
  'kafka.cc', 'kafka_generator.cc', 'key_groups.cc',
  'kinds.cc', 'lin_kv.cc', 'lock.cc', 'own_time.cc', 'program.cc', 'program_check.cc', 'program_load.cc', 'program_script.cc',
  'queue.cc', 'registry.cc', 'repeated_test.cc', 'rpc.cc', 'rpc_client.cc', 'scripts.cc', 'signatures.cc',
  'surges.cc', 'topologies.cc', 'txn.cc', 'txn_generator.cc', 'unique_ids.cc', 'unique_writes.cc', 'workload.cc',
  'serial/background_race.cc',
  'serial/experiments.cc', 'serial/fault_trial.cc', 'serial/plan.cc', 'serial/planner.cc', 'serial/points.cc',
  'serial/probes.cc', 'serial/race_trial.cc', 'serial/refusals.cc', 'serial/serial_load.cc', 'serial/stage.cc',
  kwargs: hot_code, dependencies: [sim, services, checkers])
# Whole, as each workload registers itself. Only programs use it: a library would have a second copy of each.
workloads = declare_dependency(link_whole: workloads_lib, dependencies: [sim, services, checkers])
