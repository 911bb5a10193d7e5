plot_lib = static_library('plot',
  'calls.cc', 'chart.cc', 'cycle_picture.cc', 'performance.cc', 'plots.cc', 'space_time.cc', 'svg.cc', 'timeline.cc',
  'witness_picture.cc',
  override_options: separate_files + cold_code,  # Each picture names its own measures.
  include_directories: root, dependencies: [run, words])
plot = declare_dependency(link_with: plot_lib, dependencies: [run, words])
