plot_lib = static_library('plot',
  'calls.cc', 'chart.cc', 'cycle_picture.cc', 'performance.cc', 'plots.cc', 'space_time.cc', 'svg.cc', 'timeline.cc',
  'witness_picture.cc',
  # Each picture names its own measures.
  kwargs: tool_code + {'override_options': tool_code['override_options'] + separate_files},
  dependencies: [run, words])
plot = declare_dependency(link_with: plot_lib, dependencies: [run, words])
