// The routes of volumes and data sets. All of them block, so route_runner.cpp gives them workers of their own.
#pragma once

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

inline bool is_about_volumes(const Route& route) {
  return route.path.starts_with("/v1/volumes") || route.path.starts_with("/v1/datasets") ||
         route.path.starts_with("/v1/uploads");
}

void get_volume_quota(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void missing_volume_chunks(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void put_volume_chunk(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_or_put_volume(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_datasets(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void add_dataset(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void put_dataset_file(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void remove_dataset(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void copy_dataset(const RouteContext&, HttpRequest, const PathArguments&, Respond);

// In routes_uploads.cpp.
void list_uploads(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void put_upload_pieces(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void finish_upload(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void discard_upload(const RouteContext&, HttpRequest, const PathArguments&, Respond);

}  // namespace hansa::gateway
