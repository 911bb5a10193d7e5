# Containers of busybox by default; those of real servers in the suite `servers`.
clusters_test = files('clusters_test.py')
clusters_env = {'GYRE': gyre.full_path(), 'GYRE_BUILD': meson.project_build_root()}
test('clusters', as_user, args: ['python3', clusters_test], env: clusters_env, depends: gyre, suite: 'runs', timeout: 300)
foreach cluster : ['etcd', 'nats', 'node', 'postgresql', 'rabbitmq', 'redis', 'static', 'web', 'zookeeper']
  test('clusters_' + cluster, as_user, args: ['python3', clusters_test, cluster], env: clusters_env, depends: gyre,
    suite: ['runs', cluster == 'etcd' ? 'servers-short' : 'servers'], timeout: 3600)
endforeach
test('clusters_web_short', as_user, args: ['python3', clusters_test, 'web.test_orders_survive_faults'], env: clusters_env,
  depends: gyre, suite: ['runs', 'servers-short'], timeout: 1800)
