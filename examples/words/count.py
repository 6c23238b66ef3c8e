def run(path):
    words = open(path, encoding="utf-8").read().split()
    return {"words": len(words), "mean_length": sum(map(len, words)) / len(words)}
