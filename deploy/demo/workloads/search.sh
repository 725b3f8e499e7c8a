#!/bin/sh
# search.sh FOLDER TEXT: leaves the lines that hold TEXT in matches.txt.
(cd "$1" && busybox grep -rnF -e "$2" .) >matches.txt
[ $? -le 1 ] || exit 1
echo "matching lines / 匹配行数: $(busybox wc -l <matches.txt)"
echo "image / 镜像: $HANSA_IMAGE"
