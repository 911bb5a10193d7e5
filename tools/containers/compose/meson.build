compose_lib = static_library('compose',
  'build_context.cc', 'command_words.cc', 'compose.cc', 'compose_file.cc', 'container_files.cc', 'container_user.cc', 'documents.cc', 'env_file.cc',
  'environment.cc', 'fields.cc', 'health.cc', 'interpolation.cc', 'lifetime.cc', 'merge.cc', 'mounts.cc', 'network_definition.cc',
  'networks.cc', 'node.cc', 'place.cc', 'ports.cc', 'project_files.cc', 'refusals.cc',
  'relations.cc', 'scalar_text.cc', 'service.cc', 'service_limits.cc', 'setup_signal.cc', 'test_folder.cc', 'variables.cc', 'volumes.cc', 'yaml.cc',
  kwargs: cold_code, dependencies: [tools_base, yaml_cpp])
compose = declare_dependency(link_with: compose_lib, dependencies: [tools_base])
