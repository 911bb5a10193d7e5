engine_lib = static_library('engine',
  'api_json.cc', 'archive_routes.cc', 'bind_sources.cc', 'container_routes.cc', 'create_request.cc', 'docker_engine.cc',
  'engine_state.cc', 'health.cc', 'http_server.cc', 'inspect.cc', 'lifecycle.cc', 'network_routes.cc', 'stream_routes.cc',
  'system_routes.cc', 'tar.cc', 'volume_routes.cc', 'wiring.cc',
  kwargs: cold_code, dependencies: [tools_base, sim, compose, images, http_parser])
engine = declare_dependency(link_with: engine_lib, dependencies: [compose, images])
