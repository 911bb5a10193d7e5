images_test = executable('images_test', 'images_test.cc', kwargs: cold_code, dependencies: [images, doctest])
test('images', images_test)
find_image = executable('find_image', 'find_image.cc', kwargs: cold_code, dependencies: images)
foreach name, script : {'image_lookup': 'lookup_test.py', 'image_store': 'images_test.py'}
  test(name, as_user, args: ['python3', files(script)], depends: [gyre, find_image], timeout: 300,
    env: {'GYRE': gyre.full_path(), 'FIND_IMAGE': find_image.full_path(), 'GYRE_BUILD': meson.project_build_root()})
endforeach
