# Whole runs of build/gyre with real nodes. They take seconds each, so they are a suite of their own. They run as an ordinary
# user, as most people do, but for the few that need root for something else.
runs_env = {'GYRE': gyre.full_path(), 'GYRE_BUILD': meson.project_build_root(),
  'GYRE_DATA': test_data}
runs_targets = [gyre, node_targets]
more_targets = {'busy_machine': [guest_targets, guest_lang_targets]}
# Each case names its part of tools/check (tests/hygiene/tiers/tiers.py).
foreach name : [
  'against', 'antithesis', 'assertions', 'assumptions', 'bad_input', 'bare_sweep', 'bisect', 'busy_machine', 'cause', 'clusters',
  'command', 'commits', 'container_networks', 'containers', 'costs', 'debugger', 'deployments', 'documented_fields', 'endings', 'episodes', 'evidence',
  'explain', 'faults', 'hang_up', 'surge', 'ignore', 'kept_seeds', 'libraries', 'limits', 'liveness', 'mistakes', 'mounts', 'real_machine', 'mutations', 'named_nodes',
  'named_tests', 'new', 'nodes', 'options', 'outages', 'overlap', 'own_shrinking', 'own_tests', 'own_timeouts', 'own_workloads',
  'figures', 'judge', 'locks', 'machine', 'phases', 'power', 'probes', 'project', 'proof', 'properties', 'python_cache', 'races', 'report_runs', 'runner_start', 'several_bugs',
  'bounds', 'sanitizers', 'start_commands', 'starts', 'suites',
  'plan', 'rare', 'readme', 'recovery', 'replay', 'requests', 'retries', 'rules', 'same_again', 'seeds', 'serial', 'server_errors', 'services', 'examples', 'sharing', 'shrink', 'slurm',
  'snapshots', 'sockets', 'stacks', 'surroundings', 'sweep', 'systems', 'threads', 'travel', 'txn_nodes',
  'variants', 'verdicts', 'zoo'
]
  test('runs_' + name, as_user, args: ['python3', files(name + '_test.py')], env: runs_env,
    depends: [runs_targets, more_targets.get(name, [])], suite: 'runs', timeout: 1800)
endforeach
test('servers_protocols', as_user, args: ['python3', files('requests_test.py'), '--all', '-k', 'real_clients'],
  env: runs_env, depends: runs_targets, suite: ['runs', 'servers'], timeout: 900)
test('servers_tshark', as_user, args: ['python3', files('requests_test.py'), '--all', '-k', 'tshark'], env: runs_env, depends: runs_targets,
  suite: ['runs', 'servers'], timeout: 900)
test('servers_snapshots', as_user, args: ['python3', files('snapshots_test.py'), '--all', '-k', 'AnyStep'], env: runs_env,
  depends: runs_targets, suite: ['runs', 'servers'], timeout: 3600)
test('servers_snapshot', as_user, args: ['python3', files('snapshots_test.py'), '--all', '-k', 'test_etcd'], env: runs_env,
  depends: runs_targets, suite: ['runs', 'servers-short'], timeout: 900)
# In two halves, so that they run in parallel.
foreach half : ['1', '2']
  test('runs_kinds_' + half, as_user, args: ['python3', files('kinds_test.py')], env: runs_env + {'GYRE_HALF': half},
    depends: runs_targets, suite: 'runs', timeout: 1800, priority: 1)
endforeach
# These mount disks and start Slurm's daemons.
test('runs_bad_stores', find_program('python3'), args: files('bad_stores_test.py'), env: runs_env, depends: runs_targets, suite: 'runs',
  timeout: 900)
test('runs_engines', find_program('python3'), args: files('engines_test.py'), env: runs_env, depends: runs_targets,
  suite: ['runs', 'engines'], timeout: 900)
# Without namespaces nodes share a directory. Root tries it as itself and as another user.
test('runs_restricted', find_program('python3'), args: files('restricted_test.py'), env: runs_env, depends: runs_targets,
  suite: 'runs', timeout: 300, is_parallel: false, priority: 100)
# The wide versions of some have a test of their own.
foreach name : ['bisect', 'busy_machine', 'debugger', 'examples', 'ignore', 'kinds', 'locks', 'machine', 'mutations', 'new', 'nodes', 'outages',
    'retries', 'same_again', 'serial', 'sharing', 'shrink', 'suites', 'txn_nodes', 'zoo']
  test('runs_' + name + '_all', as_user, args: ['python3', files(name + '_test.py'), '--all'], env: runs_env,
    depends: [runs_targets, more_targets.get(name, [])], suite: ['runs', 'wide'], timeout: 4 * 3600)
endforeach
foreach server : ['etcd', 'mariadb', 'nats', 'ovsdb', 'postgresql', 'pysyncobj', 'redis', 'zookeeper']
  test('servers_' + server, as_user, args: ['python3', files('systems_test.py'), '--all', '-k', server], env: runs_env,
    depends: runs_targets, suite: ['runs', 'servers'], timeout: 3600)
endforeach
# The same run again and again; a few times here, the whole of it in the wide version.
foreach name, how : {'determinism': ['--runs', '3'], 'determinism_30_runs': ['--runs', '30', '--busy'],
    'determinism_10_seeds': ['--seeds', '10']}
  test(name, as_user, args: ['python3', files('../determinism'), '--gyre', gyre.full_path(), how],
    depends: runs_targets, suite: name == 'determinism' ? ['runs'] : ['runs', 'wide'], timeout: 2 * 3600)
endforeach
test('runs_own_workloads_all', as_user, args: ['python3', files('own_workloads_test.py'), '--all', '-k', 'Services'],
  env: runs_env, depends: runs_targets, suite: ['runs', 'wide'], timeout: 3600)
