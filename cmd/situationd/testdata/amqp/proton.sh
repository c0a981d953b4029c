check_features python3 "$clients/features.py"
