# A consumer by CMake: each library, from C and from C++.
cmake_minimum_required(VERSION 3.16)
project(quorate_consumer LANGUAGES C CXX)

find_package(quorate 0.1 REQUIRED)

# A version that does not fit must not be found.
find_package(quorate 99 QUIET)
if(quorate_FOUND)
    message(FATAL_ERROR "version 99 was found")
endif()
find_package(quorate 0.1 REQUIRED)

configure_file(../api.c api.cpp COPYONLY)
add_executable(shared_c ../api.c)
target_link_libraries(shared_c PRIVATE quorate::quorate)
add_executable(static_c ../api.c)
target_link_libraries(static_c PRIVATE quorate::static)
add_executable(client_c ../client.c)
target_link_libraries(client_c PRIVATE quorate::client)
add_executable(shared_cxx ${CMAKE_CURRENT_BINARY_DIR}/api.cpp)
target_link_libraries(shared_cxx PRIVATE quorate::quorate)
target_include_directories(shared_cxx PRIVATE ..)
set_target_properties(shared_c static_c PROPERTIES C_STANDARD 99 C_EXTENSIONS OFF)
set_target_properties(shared_cxx PROPERTIES CXX_STANDARD 17 CXX_EXTENSIONS OFF)

enable_testing()
foreach(name shared_c static_c client_c shared_cxx)
    add_test(NAME ${name} COMMAND ${name})
endforeach()
