images_test = executable('images_test', 'images_test.cc', include_directories: root, dependencies: [images, quick_doctest])
test('images', images_test)
find_image = executable('find_image', 'find_image.cc', include_directories: root, dependencies: images)
test('image_store', as_user, args: ['python3', files('images_test.py')], depends: [gyre, find_image],
  env: {'GYRE': gyre.full_path(), 'FIND_IMAGE': find_image.full_path(), 'GYRE_BUILD': meson.project_build_root()})
