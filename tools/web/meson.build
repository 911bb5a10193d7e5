page_files = files(
  'page/address.js', 'page/anomaly.js', 'page/api.js', 'page/cycle.js', 'page/charts.js', 'page/details.js', 'page/diagram.js',
  'page/diagram_draw.js', 'page/dom.js', 'page/gyre.css', 'page/index.html', 'page/list.js', 'page/main.js',
  'page/moment.js', 'page/news.js', 'page/obligations.js',
  'page/picture.js', 'page/picture_lanes.js', 'page/report.js', 'page/run.js', 'page/scale.js', 'page/story.js', 'page/strip.js',
  'page/story_events.js', 'page/story_excerpt.js', 'page/story_log.js', 'page/exercised.js', 'page/sweep.js', 'page/tiles.js', 'page/view.js', 'page/waterfall.js',
  'vendor/uPlot-LICENSE.txt', 'vendor/uPlot.esm.js', 'vendor/uPlot.min.css')
page_source = custom_target('page_files', input: page_files, output: 'page_files.cc',
  command: [find_program('python3'), files('embed.py'), '@OUTPUT@', '@INPUT@'], depend_files: files('bundle.py'))
httplib = dependency('cpp-httplib', 'httplib', include_type: 'system')
web_lib = static_library('web',
  'open_runs.cc', 'report.cc', 'run_story.cc', 'server.cc', 'store_list.cc', 'sweep_list.cc',
  'sweep_news.cc', 'windows.cc',
  page_source,
  kwargs: hot_tool_code, dependencies: [explain, plot, httplib, threads])
web = declare_dependency(link_with: web_lib, dependencies: [explain, plot, httplib, threads])
